/** Frames and messages for tests, with a codec for the messages of all protocols. */
export * from "../../src/internal/base/fields.ts"
export * from "../../src/internal/base/frame.ts"
export * from "../../src/internal/link/messages.ts"
export * from "../../src/internal/membership/messages.ts"
export * from "../../src/internal/membership/swim/messages.ts"
export {
  decode,
  decodeMessage,
  decodeMessages,
  encode,
  encodeMessage,
  Message,
  type Tag,
  tags
} from "../../src/internal/services/allMessages.ts"
