/**
 * Sends each datagram as one envelope. The receiver holds a datagram back while it waits for the sender to answer a
 * challenge.
 */
import type { Address } from "../../Address.ts"
import { type DatagramReceiver, TooLarge, type Transport } from "../../Transport.ts"
import { magic } from "../base/frame.ts"
import { type Control, decodeControl, encodeControl, newKeyFor } from "./control.ts"
import { refuse, type Sealing } from "./sealing.ts"
import { type Opened, overhead, type Session } from "./sessions.ts"

/** Maximum number of datagrams that wait for the answer to a challenge. */
const maxWaiting = 1024

/** Time after which a control message is repeated, in milliseconds. */
const repeatAfter = 200

export const make = (sealing: Sealing): Pick<Transport["Service"], "maxDatagramSize" | "send" | "listen"> => {
  const { inner, keys, migration, now, sessions } = sealing
  const limit = inner.maxDatagramSize - overhead
  let waiting: Array<{ readonly from: Address; readonly opened: Opened; readonly isStale: boolean }> = []
  const lastSent = new WeakMap<Session, { readonly to: Address; readonly tag: string; readonly at: number }>()

  const sendControl = (to: Address, { key }: Session, control: Control): void => {
    inner.send(to, sessions.seal(key, "datagram", encodeControl(control), undefined, true))
  }

  /** Answers a datagram, unless its session was recently sent the same kind of answer. */
  const answer = (to: Address, { plaintext, session }: Opened, control: Control): void => {
    const last = lastSent.get(session)
    // compare the address, so that replays from other addresses cannot suppress the answer to the real peer
    if (last?.to === to && last.tag === control._tag && now() - last.at < repeatAfter) return
    // the source can be forged, so the answer must not be larger than the datagram
    if (encodeControl(control).length > plaintext.length) return
    lastSent.set(session, { to, tag: control._tag, at: now() })
    sendControl(to, session, control)
  }

  const challenge = (from: Address, opened: Opened, isStale: boolean): void => {
    if (waiting.push({ from, opened, isStale }) > maxWaiting) {
      // drop a stale datagram first, because an attacker can replay any number of those
      const [dropped] = waiting.splice(Math.max(0, waiting.findIndex(({ isStale }) => isStale)), 1)
      refuse(sealing, "Unproven", dropped!.from)
    }
    answer(from, opened, { _tag: "Challenge", cookie: sessions.challenge(opened.session) })
  }

  const deliver = (from: Address, opened: Opened, receive: DatagramReceiver): void => {
    const { isControl, plaintext, session } = opened
    if (isControl) {
      const control = decodeControl(plaintext)
      if (control?._tag === "NewKey") keys.accept(control.key, session.key, control.retention)
      return
    }
    const newKey = newKeyFor(keys, session.key)
    if (newKey !== undefined) answer(from, opened, newKey)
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
    // answer without checking freshness, because two new nodes would otherwise wait for each other's answers
    if (control?._tag === "Challenge") return sendControl(from, opened.session, { ...control, _tag: "Proof" })
    if (control?._tag === "Proof") {
      sessions.prove(opened, control.cookie)
      // the peer may have answered the challenge over a stream in the meantime
      return opened.session.challenge === undefined ? deliverWaiting(opened.session, receive) : undefined
    }
    const freshness = sessions.admit("datagram", opened)
    if (freshness === "Fresh") return deliver(from, opened, receive)
    if (freshness !== "Unproven") refuse(sealing, freshness, from)
    if (freshness !== "Replay") challenge(from, opened, freshness === "StaleClock")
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
