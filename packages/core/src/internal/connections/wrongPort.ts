/** Explains an answer to a handshake that no node would send, such as `HTTP/1.1 400 Bad Request`. */
export const wrongPort = "the answer is in another protocol, so this is probably the wrong port. " +
  "Use the port for gossip (GOSSIP_PORT), and give all nodes the same transport"
