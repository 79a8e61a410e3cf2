/**
 * @since 0.1.0
 */
export * as NodeSignatures from "./NodeSignatures.ts"
export * as UdpTransport from "./UdpTransport.ts"
