/** The small parts that all sections share. `../style.css` has their style. */
import { Fragment, type ReactNode, useId } from "react"

/** Each tone has a colour and a shape, so that colour is never the only signal. */
export type Tone = "good" | "warning" | "bad" | "info" | "off"

const shapes: Record<Tone, ReactNode> = {
  good: <path d="M3 7.4 5.8 10.2 11 4.2" fill="none" strokeWidth="2" />,
  warning: <path d="M7 2.4 12 11.2H2z" strokeWidth="1.5" />,
  bad: <path d="m3.4 3.4 7.2 7.2m0-7.2-7.2 7.2" fill="none" strokeWidth="2.2" />,
  info: <circle cx="7" cy="7" r="3.2" />,
  off: <circle cx="7" cy="7" r="3.6" fill="none" strokeWidth="1.5" />
}

/** Without a `label`, screen readers skip the icon. */
export const Icon = ({ label, tone }: { readonly tone: Tone; readonly label?: string }) => (
  <svg
    className={`icon ${tone}`}
    width="14"
    height="14"
    viewBox="0 0 14 14"
    {...label === undefined ? { "aria-hidden": true } : { role: "img", "aria-label": label }}
  >
    {shapes[tone]}
  </svg>
)

export const State = ({ children, tone }: { readonly tone: Tone; readonly children: ReactNode }) => (
  <span className={`state ${tone}`}>
    <Icon tone={tone} />
    <span>{children}</span>
  </span>
)

/**
 * A name from a node. It cannot widen its column or change the direction of the text around it. A long name loses its
 * start, because the names of pods differ at their end.
 */
export const Name = ({ children }: { readonly children: string }) => (
  <span className="name" title={children}>
    <bdi>{children}</bdi>
  </span>
)

/** Like `Name`, for the names that an application chooses. These can differ anywhere, so a long one wraps. */
export const FullName = ({ children }: { readonly children: string }) => (
  <span className="name full">
    <bdi>{children}</bdi>
  </span>
)

export const Logo = () => (
  <svg className="logo" width="22" height="22" viewBox="0 0 24 24" aria-hidden>
    <path d="M12 5 5 18h14z" fill="none" strokeWidth="1.5" />
    <circle cx="12" cy="5" r="3" />
    <circle cx="5" cy="18" r="3" />
    <circle cx="19" cy="18" r="3" />
  </svg>
)

/** A section with a heading. `span` is its width on a wide screen, in sixths of the `grid`. */
export const Card = ({ actions, children, note, span = 6, title }: {
  readonly title: string
  readonly note?: ReactNode
  readonly actions?: ReactNode
  readonly span?: 2 | 3 | 4 | 6
  readonly children: ReactNode
}) => {
  const id = useId()
  return (
    <section className={`card span-${span}`} aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
        {note && <p className="note">{note}</p>}
        {actions && <div className="actions">{actions}</div>}
      </header>
      {children}
    </section>
  )
}

export const Empty = ({ children }: { readonly children: ReactNode }) => <p className="empty">{children}</p>

/** An area of limited height that the keyboard can scroll. */
export const Scroll = ({ children, label, size = "tall" }: {
  readonly label: string
  readonly size?: "short" | "tall"
  readonly children: ReactNode
}) => <div className={`scroll ${size}`} role="group" aria-label={label} tabIndex={0}>{children}</div>

export interface Column<Row> {
  readonly title: string
  readonly cell: (row: Row) => ReactNode
  /** `number` aligns to the right. `minor` hides the column on a phone. */
  readonly className?: "number" | "minor" | "number minor" | "text"
}

const maxRows = 500

const RowBelow = ({ children, span }: { readonly span: number; readonly children: ReactNode }) =>
  children && (
    <tr className="below">
      <td colSpan={span}>{children}</td>
    </tr>
  )

/** A table whose first column names the row. It shows at most 500 rows. */
export const Table = <Row,>({ below, columns, keyOf, label, rowClass, rows, size = "tall" }: {
  readonly label: string
  readonly columns: ReadonlyArray<Column<Row>>
  readonly rows: ReadonlyArray<Row>
  /** Content that is too long for a column. It gets the whole width below its row. */
  readonly below?: (row: Row) => ReactNode
  /** Rows with buttons need a key, so that the focus stays on a row that moves. */
  readonly keyOf?: (row: Row) => string
  readonly rowClass?: (row: Row) => string | undefined
  readonly size?: "short" | "tall"
}) => (
  <Scroll label={label} size={size}>
    <table className="table">
      <thead>
        <tr>{columns.map(({ className, title }) => <th key={title} scope="col" className={className}>{title}</th>)}</tr>
      </thead>
      <tbody>
        {rows.slice(0, maxRows).map((row, index) => (
          <Fragment key={keyOf?.(row) ?? index}>
            <tr className={rowClass?.(row)}>
              {columns.map(({ cell, className, title }, column) =>
                column === 0
                  ? <th key={title} scope="row" className={className}>{cell(row)}</th>
                  : <td key={title} className={className}>{cell(row) ?? <span className="muted">–</span>}</td>
              )}
            </tr>
            <RowBelow span={columns.length}>{below?.(row)}</RowBelow>
          </Fragment>
        ))}
      </tbody>
    </table>
    {rows.length > maxRows && <p className="footnote">The table shows {maxRows} of {rows.length} rows.</p>}
  </Scroll>
)

/** A row of large numbers. */
export const Figures = ({ figures }: {
  readonly figures: ReadonlyArray<readonly [label: string, value: ReactNode]>
}) => (
  <dl className="figures">
    {figures.map(([label, value]) => (
      <div key={label}>
        <dt>{label}</dt>
        <dd>{value}</dd>
      </div>
    ))}
  </dl>
)

/** A row of buttons of which one is pressed. */
export const Choice = <A,>({ label, onChange, options, value }: {
  readonly label: string
  readonly options: ReadonlyArray<readonly [title: string, value: A]>
  readonly value: A
  readonly onChange: (value: A) => void
}) => (
  <div className="choice" role="group" aria-label={label}>
    {options.map(([title, option]) => (
      <button key={title} type="button" aria-pressed={option === value} onClick={() => onChange(option)}>
        {title}
      </button>
    ))}
  </div>
)
