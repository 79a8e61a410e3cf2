import type { Transport } from "../../../../transport/Transport.ts"

/**
 * The way in which the datagrams of a transport travel. It decides the remedy in a warning. With `Tls`, they travel on TCP
 * connections that their sender opens. A `Channel` comes from `Transport.fromMessages`, and has neither ports nor an MTU.
 */
export type Carrier = "Udp" | "Tls" | "Channel"

export const carrierOf = ({ isChannel, protection }: Transport["Service"]): Carrier => {
  if (isChannel === true) return "Channel"
  return protection === "tls" ? "Tls" : "Udp"
}
