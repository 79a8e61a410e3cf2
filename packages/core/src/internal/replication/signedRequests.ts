/**
 * Signs replication requests and responses, if the nodes have identities.
 *
 * A node trusts version vectors, delete reports and clocks only if several members agree. Without signatures, a single
 * member could send them under several names. The signature of a request covers the name of the recipient. The
 * signature of a response covers the request.
 */
import { attempt, toUtf8, Writer } from "../base/bytes.ts"
import { codecOf } from "../base/codec.ts"
import { makeLeaf, type Proofs, readProof, writeProof } from "../security/proofs.ts"
import { Message } from "./messages.ts"

type Signed = Extract<Message, { readonly _tag: "ReplicaSigned" }>

type Purpose = "replica-request" | "replica-response"

/** @param subject the recipient of a request, or the proof of the request that a response answers */
const leafOf = (subject: Uint8Array, { message, nonce }: Pick<Signed, "message" | "nonce">): string =>
  makeLeaf((writer) => writer.bytes(subject).uint32(nonce).raw(message))

const sign = (proofs: Proofs, purpose: Purpose, subject: Uint8Array, message: Message, nonce: number): Signed => {
  const content = { message: codecOf(Message).encode(message).slice(), nonce }
  const [proof] = proofs.sign(purpose, [leafOf(subject, content)])
  return { _tag: "ReplicaSigned", ...content, proof: writeProof(new Writer(), proof!).done() }
}

const isFrom = (proofs: Proofs, purpose: Purpose, subject: Uint8Array, signed: Signed, sender: string): boolean => {
  const proof = attempt(signed.proof, readProof)
  return proof !== undefined && proofs.binding(sender, proof) === "Bound" &&
    proofs.verify(purpose, sender, leafOf(subject, signed), proof) !== undefined
}

export const signRequest = (proofs: Proofs, recipient: string, request: Message, nonce: number): Signed =>
  sign(proofs, "replica-request", toUtf8(recipient), request, nonce)

export const signResponse = (proofs: Proofs, request: Signed, response: Message): Signed =>
  sign(proofs, "replica-response", request.proof, response, 0)

/** Returns the content of a request, or `undefined` unless its `sender` has signed it for the recipient. */
export const verifyRequest = (proofs: Proofs, recipient: string, signed: Signed): Message | undefined => {
  const request = codecOf(Message).decode(signed.message)
  if (request === undefined || !("sender" in request) || typeof request.sender !== "string") return undefined
  return isFrom(proofs, "replica-request", toUtf8(recipient), signed, request.sender) ? request : undefined
}

/** Returns the content of a response, or `undefined` unless the peer has signed it for the request. */
export const verifyResponse = (proofs: Proofs, peer: string, request: Signed, response: Message): Message | undefined =>
  response._tag === "ReplicaSigned" && isFrom(proofs, "replica-response", request.proof, response, peer)
    ? codecOf(Message).decode(response.message)
    : undefined
