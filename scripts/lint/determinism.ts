/**
 * An oxlint plugin that reports code whose result can differ between two runs with the same seed. The rule checks the
 * sources that run in virtual time.
 *
 * `.oxlintrc.json` forbids `Date`, `Math.random` and timers in all of core and testkit.
 * `testkit/src/internal/virtualTime/hostGuard.ts` detects such calls at run time.
 *
 * Code is allowed if ECMAScript defines its exact result: the order of `Map`, `Set` and the keys of an object, the
 * stable `sort`, `Math.sqrt` and the four basic operations.
 */

interface Node {
  readonly type: string
  readonly parent: Node | null
  readonly name?: string
  readonly async?: boolean
  readonly await?: boolean
  readonly computed?: boolean
  readonly operator?: string
  readonly value?: unknown
  readonly object?: Node
  readonly property?: Node
  readonly left?: Node
  readonly right?: Node
  readonly id?: Node
  readonly init?: Node | null
  readonly key?: Node
  readonly properties?: ReadonlyArray<Node>
  readonly source?: Node | null
  readonly specifiers?: ReadonlyArray<Node>
  readonly local?: Node
  readonly imported?: Node
  readonly importKind?: "type" | "value"
  readonly exportKind?: "type" | "value"
}

interface Reference {
  readonly identifier: Node
  readonly isValueReference: boolean
}

interface Scope {
  /** All references to global names. */
  readonly through: ReadonlyArray<Reference>
  readonly variables: ReadonlyArray<{ readonly references: ReadonlyArray<Reference> }>
}

interface Context {
  readonly sourceCode: { readonly scopeManager: { readonly globalScope: Scope } }
  report(options: { readonly node: unknown; readonly message: string }): void
}

const promise = "The host decides when a promise settles: use fibers, Deferred and Queue."
const locale = "The result depends on the language of the machine, and on the ICU data of its engine."
const identity = "Its order depends on hashes, which are random for values without structural equality: use Map or Set."

const globals: ReadonlyMap<string, string> = new Map([
  ["Promise", promise],
  ["Intl", locale],
  ["Temporal", "Use Clock, or take the time as an argument."],
  ["AbortSignal", "Use interruption."],
  ["SharedArrayBuffer", "The host decides when other threads write to it."],
  ["Atomics", "The host decides when other threads change the shared memory."],
  ["eval", "These rules cannot check the code that it runs."],
  ["Function", "These rules cannot check the code that it runs."]
])

/** Properties that are forbidden on any object. */
const properties: ReadonlyMap<string, string> = new Map([
  ["then", promise],
  ...["localeCompare", "toLocaleString", "toLocaleDateString", "toLocaleTimeString"].map((name) =>
    [name, locale] as const
  ),
  ...["toLocaleLowerCase", "toLocaleUpperCase", "getTimezoneOffset"].map((name) => [name, locale] as const)
])

const host = "It runs a fiber on the host's clock and scheduler: use Effect.context and the `With` form, or fork."

/** Forbidden exports of Effect's modules. */
const members: ReadonlyMap<string, string> = new Map([
  ...["promise", "tryPromise", "runPromise", "runPromiseExit", "runPromiseWith", "runPromiseExitWith"].map((name) =>
    [`Effect.${name}`, promise] as const
  ),
  ["Effect.runFork", host],
  ["Effect.runCallback", host],
  ["Effect.fiberId", "Fibers are counted from the start of the process, not of the run."],
  ["Stream.fromAsyncIterable", promise],
  ["Stream.fromReadableStream", promise],
  ...["nowUnsafe", "isPastUnsafe", "isFutureUnsafe"].map((name) =>
    [`DateTime.${name}`, "It asks the host for the time: use DateTime.now."] as const
  ),
  ["Hash.random", identity]
])

const modules: ReadonlyMap<string, string> = new Map([
  ...["HashMap", "HashSet", "TxHashMap", "TxHashSet"].map((name) => [`effect/${name}`, identity] as const),
  ["effect/crypto/SecureRandom", "Use Random."],
  ["effect/crypto/WebCrypto", "Use Random."]
])

/** The functions of `Math` whose exact results ECMAScript does not define. */
const inexact = new Set([
  ...[
    "acos",
    "acosh",
    "asin",
    "asinh",
    "atan",
    "atan2",
    "atanh",
    "cbrt",
    "cos",
    "cosh",
    "exp",
    "expm1",
    "hypot",
    "log"
  ],
  ...["log10", "log1p", "log2", "pow", "sin", "sinh", "tan", "tanh"]
])

const approximation =
  "The last bit may differ from engine to engine: use a function such as `ln` in internal/numbers/math.ts of core, or whole numbers"

const propertyName = ({ computed, property }: Node): string | undefined =>
  computed !== true ? property?.name : typeof property?.value === "string" ? property.value : undefined

const isWholeNumber = (node: Node | undefined): boolean => node?.type === "Literal" && Number.isSafeInteger(node.value)

const sameEveryRun = {
  create: (context: Context) => {
    const report = (node: Node, message: string | undefined) => {
      if (message !== undefined) context.report({ node, message })
    }
    const visitFunction = (node: Node) => report(node, node.async === true ? promise : undefined)
    // the local name of each imported Effect module
    const namespaces = new Map<string, string>()
    const visitImport = (node: Node) => {
      if (node.importKind === "type" || node.exportKind === "type") return
      const source = String(node.source?.value)
      report(node, modules.get(source))
      if (!source.startsWith("effect/")) return
      const module = source.slice("effect/".length)
      for (const specifier of node.specifiers ?? []) {
        report(specifier, members.get(`${module}.${specifier.imported?.name}`))
        if (specifier.type === "ImportNamespaceSpecifier") namespaces.set(specifier.local?.name ?? "", module)
      }
    }
    return {
      FunctionDeclaration: visitFunction,
      FunctionExpression: visitFunction,
      ArrowFunctionExpression: visitFunction,
      AwaitExpression: (node: Node) => report(node, promise),
      ForOfStatement: (node: Node) => report(node, node.await === true ? promise : undefined),
      ImportExpression: (node: Node) => report(node, promise),
      ImportDeclaration: visitImport,
      ExportNamedDeclaration: visitImport,
      ExportAllDeclaration: visitImport,
      MemberExpression: (node: Node) => {
        const name = propertyName(node)
        if (name === undefined) return
        const module = namespaces.get(node.object?.name ?? "")
        report(node, members.get(`${module}.${name}`) ?? properties.get(name))
      },
      "Program:exit": () => {
        const { through, variables } = context.sourceCode.scopeManager.globalScope
        for (const { identifier, isValueReference } of [through, ...variables.map((v) => v.references)].flat()) {
          if (!isValueReference || identifier.name === undefined) continue
          report(identifier, globals.get(identifier.name))
          // `no-restricted-globals` reports `globalThis.Date`
          if (identifier.name === "globalThis" && !isStatic(identifier.parent)) {
            report(identifier, "What is taken from it is hidden from these rules.")
          }
        }
      }
    }
  }
}

const isStatic = (node: Node | null): boolean =>
  node?.type === "MemberExpression" && propertyName(node) !== undefined && !globals.has(propertyName(node)!)

const exactMath = {
  create: (context: Context) => {
    const visitPower = (node: Node) => {
      if (isWholeNumber(node.left) && isWholeNumber(node.right)) return
      if (node.operator === "**" || node.operator === "**=") context.report({ node, message: `${approximation}.` })
    }
    return {
      MemberExpression: (node: Node) => {
        const name = propertyName(node)
        if (node.object?.name !== "Math" || name === undefined || !inexact.has(name)) return
        context.report({ node, message: `${approximation} (Math.${name}).` })
      },
      VariableDeclarator: ({ id, init }: Node) => {
        if (init?.name !== "Math") return
        for (const { key } of id?.properties ?? []) {
          if (inexact.has(key?.name ?? "")) {
            context.report({ node: key, message: `${approximation} (Math.${key?.name}).` })
          }
        }
      },
      BinaryExpression: visitPower,
      AssignmentExpression: visitPower
    }
  }
}

const plugin = {
  meta: { name: "determinism" },
  rules: { "same-every-run": sameEveryRun, "exact-math": exactMath }
}

export default plugin
