/** Frames and messages for tests, with a codec for the messages of all protocols. */
export {
  decode,
  decodeMessage,
  decodeMessages,
  encode,
  encodeMessage,
  Message,
  type Tag,
  tags
} from "../../src/allMessages.ts"
export * from "../../src/internal/encoding/messageFields.ts"
export * from "../../src/membership/internal/messages.ts"
export * from "../../src/membership/internal/swim/messages.ts"
export * from "../../src/node/internal/frame.ts"
export * from "../../src/node/internal/link/paths/messages.ts"
