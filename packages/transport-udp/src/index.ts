/**
 * @since 0.1.0
 */
export * as NodeSignatures from "./NodeSignatures.ts"
export * as TcpEndpoint from "./TcpEndpoint.ts"
export * as UdpTransport from "./UdpTransport.ts"
