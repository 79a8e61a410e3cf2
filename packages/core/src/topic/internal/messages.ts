/**
 * The messages that make topics reliable. `../README.md` defines the term _batch_. `machine.ts` shows the exchange.
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { TopicName } from "../../broadcast/protocol.ts"
import { Uint32, Uint48 } from "../../internal/encoding/messageFields.ts"

/**
 * The fields that name one batch. The name of the publisher is known from the sender or the receiver of the message.
 */
const batch = {
  topic: TopicName.pipe(fieldId(1)),
  /** The `processId` of the publisher (see `batch.ts`). */
  processId: Uint32.pipe(fieldId(2)),
  /** The position of the batch among those of its process and topic, from 1. */
  number: Uint48.pipe(fieldId(3))
}

/**
 * The age of the batch `number` in milliseconds. With it, a member can skip the batches that were published before its
 * subscribers started.
 */
const age = Uint48.pipe(fieldId(4))

/**
 * Tells a member the number of the publisher's latest batch. Both this message and the {@link BatchAck} that answers it
 * are piggybacked on other datagrams, so that they add no datagram to an idle cluster.
 */
export const LatestBatch = Schema.TaggedStruct("LatestBatch", { ...batch, age })

/** Asks a member for an immediate {@link BatchAck}. `number` is that of the publisher's latest batch. */
export const AckRequest = Schema.TaggedStruct("AckRequest", { ...batch, age })

/** A cumulative acknowledgement: the member needs no batch up to `number`. */
export const BatchAck = Schema.TaggedStruct("BatchAck", batch)

/** Maximum number of batches in one {@link BatchNack}. */
export const maxNackedBatches = 48

/** A negative acknowledgement: asks the publisher to send batches again. */
export const BatchNack = Schema.TaggedStruct("BatchNack", {
  topic: batch.topic,
  processId: batch.processId,
  /** The numbers of the missing batches, in ascending order. */
  numbers: Schema.Array(Uint48).check(Schema.isMaxLength(maxNackedBatches)).pipe(fieldId(3)),
  /** The member needs no batch that is older than this many milliseconds. */
  maxAge: Uint48.pipe(fieldId(4))
})

/**
 * Answers a {@link BatchNack}: the publisher will not send the batches up to `number`. It has evicted them, or they are
 * older than `maxAge`. RTPS, the protocol of DDS, calls this message GAP.
 */
export const BatchGap = Schema.TaggedStruct("BatchGap", { ...batch, age })

export const Message = Schema.Union([LatestBatch, AckRequest, BatchAck, BatchNack, BatchGap])

export type Message = typeof Message.Type

const tags: ReadonlySet<string> = new Set(Message.members.map(({ fields }) => fields._tag.schema.literal))

/** Tells the messages of this file from those of the broadcast protocol, with which they share one protocol. */
export const isTopicMessage = (message: { readonly _tag: string }): message is Message => tags.has(message._tag)

/** The messages with the given tags. */
export type Of<Tag extends Message["_tag"]> = Extract<Message, { readonly _tag: Tag }>
