/**
 * Sends each datagram as one envelope. The receiver holds a datagram back while it waits for the sender to answer a
 * challenge.
 */
import type { Address } from "../../Address.ts"
import { type DatagramReceiver, TooLarge, type Transport } from "../../Transport.ts"
import { magic } from "../../wire/frame.ts"
import { type Control, decodeControl, encodeControl, newKeyFor } from "./control.ts"
import { refuse, type Sealing } from "./sealing.ts"
import { cookieSize, type Opened, overhead, type Session } from "./sessions.ts"

/** Maximum number of datagrams that wait for the answer to a challenge. */
const maxWaiting = 1024

/** Time after which a control message is repeated, in milliseconds. */
const repeatAfter = 200

export const make = (sealing: Sealing): Pick<Transport["Service"], "maxDatagramSize" | "send" | "listen"> => {
  const { inner, keys, migration, now, sessions } = sealing
  const limit = inner.maxDatagramSize - overhead
  let waiting: Array<{ readonly from: Address; readonly opened: Opened }> = []
  const lastSent = new WeakMap<Session, { readonly to: Address; readonly tag: string; readonly at: number }>()

  const sendControl = (to: Address, { key }: Session, control: Control): void => {
    inner.send(to, sessions.seal(key, "datagram", encodeControl(control), undefined, true))
  }

  // compare the address, so that replays from other addresses cannot suppress the message to the real peer
  const sendUnlessRecent = (to: Address, session: Session, control: Control): void => {
    const last = lastSent.get(session)
    if (last?.to === to && last.tag === control._tag && now() - last.at < repeatAfter) return
    lastSent.set(session, { to, tag: control._tag, at: now() })
    sendControl(to, session, control)
  }

  const challenge = (from: Address, opened: Opened): void => {
    if (waiting.push({ from, opened }) > maxWaiting) refuse(sealing, "Unproven", waiting.shift()!.from)
    // the source can be forged, so the challenge must not be larger than the datagram
    if (opened.plaintext.length <= cookieSize) return
    sendUnlessRecent(from, opened.session, { _tag: "Challenge", cookie: sessions.challenge(opened.session) })
  }

  const deliver = (from: Address, { isControl, plaintext, session }: Opened, receive: DatagramReceiver): void => {
    if (isControl) {
      const control = decodeControl(plaintext)
      if (control?._tag === "NewKey") keys.accept(control.key, session.key, control.retention)
      return
    }
    const newKey = newKeyFor(keys, session.key)
    if (newKey !== undefined) sendUnlessRecent(from, session, newKey)
    if (!keys.has(session.key.id)) return refuse(sealing, "RemovedKey", from, `key ${session.key.id}`)
    migration.received(from, "datagram")
    receive(from, plaintext)
  }

  const deliverWaiting = (session: Session, receive: DatagramReceiver): void => {
    const proven = waiting.filter(({ opened }) => opened.session === session)
    waiting = waiting.filter(({ opened }) => opened.session !== session)
    for (const { from, opened } of proven) {
      if (sessions.admit("datagram", opened) === "Fresh") deliver(from, opened, receive)
      else refuse(sealing, "Replay", from)
    }
  }

  const receiver = (receive: DatagramReceiver): DatagramReceiver => (from, datagram) => {
    if (datagram[0] === magic) {
      return migration.acceptsPlain(from, "datagram") ? receive(from, datagram) : refuse(sealing, "PlainPeer", from)
    }
    const opened = sessions.open("datagram", datagram)
    if (opened === undefined) return refuse(sealing, "BadSeal", from)
    const control = opened.isControl ? decodeControl(opened.plaintext) : undefined
    // answer without a check for freshness, because two new nodes challenge each other
    if (control?._tag === "Challenge") return sendControl(from, opened.session, { ...control, _tag: "Proof" })
    if (control?._tag === "Proof") {
      sessions.prove(opened, control.cookie)
      // the session may also have answered over a stream in the meantime
      return opened.session.challenge === undefined ? deliverWaiting(opened.session, receive) : undefined
    }
    const freshness = sessions.admit("datagram", opened)
    if (freshness === "Fresh") return deliver(from, opened, receive)
    if (freshness !== "Unproven") refuse(sealing, freshness, from)
    if (freshness !== "Replay") challenge(from, opened)
  }

  return {
    maxDatagramSize: limit,
    send: (to, datagram) =>
      datagram.length > limit
        ? new TooLarge({ what: "datagram", size: datagram.length, limit })
        : inner.send(to, migration.sendsPlain(to) ? datagram : sessions.seal(keys.primary, "datagram", datagram)),
    listen: (receive, onRefusal) => {
      sealing.onRefusal = onRefusal
      return inner.listen(receiver(receive), onRefusal)
    }
  }
}
