/**
 * The operations and options that only the protocols of `core` use, such as broadcast and replication. Each
 * interface here extends one in `Protocol.ts`.
 */
import type { Address } from "../Address.ts"
import type { AnyMessage, Machine, Protocol, ProtocolContext, SavedState, Synchronous } from "./Protocol.ts"

export interface BuiltInContext<In = AnyMessage> extends ProtocolContext<In> {
  /**
   * Sends a message to a member over a long-lived connection. The member handles it in `receive`. Use this function for
   * large or very many messages. The message is sent immediately, and is lost if the connection breaks.
   *
   * The bytes of `attachment` are sent after the message without being copied, so do not change them afterwards. The
   * node drops both if together they exceed 65,535 bytes or `maxRequestSize`.
   *
   * Returns false and sends nothing if no connection is open, or if 4 MiB are already queued on it. With the option
   * `open`, the node opens a missing connection for later messages, at most once a second.
   */
  readonly sendBulk: (
    to: Address,
    message: In,
    options?: { readonly open?: boolean; readonly attachment?: Uint8Array }
  ) => boolean
  /** Returns whether `sendBulk` would send a message to this member now. */
  readonly canSendBulk: (to: Address) => boolean
  /** Returns whether the send queue, together with the messages of this turn, is less than half full. */
  readonly hasSendRoom: () => boolean
  /** Runs an action in a later step, when the send queue has room. */
  readonly whenSendRoom: (action: () => Synchronous) => void
  /**
   * Returns the time at which the last message from the member `id` has arrived, on the same clock as `now`. Without
   * `id`, returns that time for any member. Only messages that a member has sent while it was alive count. The moment
   * at which a member becomes alive counts like a message.
   */
  readonly lastContact: (id?: string) => number
  /**
   * Returns for how many milliseconds inputs have been left waiting at the end of every turn, or 0 if the node keeps up.
   * The time grows while the process lacks CPU time.
   */
  readonly timeBehind: () => number
  /** Sends a datagram that contains only messages from {@link Machine.piggyback}, if there are any. */
  readonly gossip: (to: Address) => void
}

export interface BuiltInMachine<In = AnyMessage> extends Machine<In> {
  /** Called when the wall clock has jumped by a minute or more, for example because the system time was changed. */
  readonly onClockSet?: () => void

  /**
   * Called when the process exits without a stop. Sends all that waits for a timer, because none will fire. It can run
   * in the middle of a step, and must not call the application. Of its deferred actions, only `sendInStep` takes effect.
   */
  readonly onExit?: () => void

  /** Called before each step of this state machine. */
  readonly onStepStart?: () => void

  /** Called after each step of this state machine, before the actions that the step has deferred. */
  readonly onStepEnd?: () => void
}

export interface BuiltInProtocol<In extends AnyMessage = AnyMessage, M extends Machine<In> = BuiltInMachine<In>>
  extends Omit<Protocol<In, M>, "make">
{
  readonly make: (context: BuiltInContext<In>, saved: SavedState<M> | undefined) => M
  /** The senders whose messages reach the protocol. Default: `Members`, which are the live members. */
  readonly accepts?: "Anyone" | "Members"
  /**
   * The exceptions to `accepts`: the tags of messages that reach the protocol from any sender. Any node may answer a
   * request with such a tag.
   */
  readonly fromAnyone?: ReadonlyArray<In["_tag"]>
  /**
   * Whether a defect fails only the command of its step. The other unfinished commands then run again after the restart,
   * so a second run must do no harm.
   */
  readonly repeatsCommands?: boolean
  /**
   * The tags of small messages that a live peer answers immediately. If no answer arrives, the node checks whether
   * datagrams reach the peer. A request with such a tag uses a separate connection, so that it does not wait behind
   * large requests.
   */
  readonly probes?: ReadonlyArray<In["_tag"]>
  /**
   * Whether the protocol repeats an unanswered probe as a request. The node then checks the path only after that request.
   */
  readonly repeatsProbes?: boolean
}

/** Returns its argument with the type that `LocalNode.attach` takes. The node gives each protocol a `BuiltInContext`. */
export const builtIn = <In extends AnyMessage, M extends BuiltInMachine<In>>(
  protocol: BuiltInProtocol<In, M>
): Protocol<In, M> => protocol as Protocol<In, M>

const protocolFields: Record<keyof BuiltInProtocol, true> = {
  name: true,
  messages: true,
  make: true,
  isBulk: true,
  isEssential: true,
  accepts: true,
  fromAnyone: true,
  repeatsCommands: true,
  probes: true,
  repeatsProbes: true
}

/** The names that `Protocol.Service` accepts. They include `name`, so that it also accepts a complete protocol. */
export const protocolFieldNames = Object.keys(protocolFields)
