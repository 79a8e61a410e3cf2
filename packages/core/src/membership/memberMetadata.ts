/** Reads all sections of a member's metadata, for the parts of a node that have no `Metadata.Service`. */
import * as Effect from "effect/Effect"
import * as Base64 from "effect/encoding/Base64"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { binary } from "../internal/encoding/valueCodec.ts"
import { Status } from "../node/Status.ts"
import { unpackSections } from "./internal/table/metadataSections.ts"
import type { Member, Membership } from "./Membership.ts"

/** The schemas of the sections, for {@link toJson}. Each `Metadata.Service` layer registers its schema here. */
export const schemas = new WeakMap<Membership["Service"], Map<string, Schema.Codec<unknown, unknown>>>()

/**
 * Returns the content of each section of a member's metadata, or `None` if the bytes are malformed. Do not change the
 * bytes.
 */
export const sections = (member: Member): Option.Option<ReadonlyMap<string, Uint8Array>> =>
  Option.fromUndefinedOr(unpackSections(member.metadata))

/**
 * Returns the metadata of a member as JSON, by section. A section is shown as base64 if no `Metadata.Service` layer on
 * this node can decode it.
 */
export const toJson = (
  membership: Membership["Service"],
  member: Member
): { readonly [section: string]: Schema.Json } =>
  Object.fromEntries(
    Array.from(unpackSections(member.metadata) ?? [], ([id, content]) => {
      const schema = schemas.get(membership)?.get(id)
      const json = schema === undefined ? Option.none() : Option.flatMap(
        Result.getSuccess(binary(schema).decode(content)),
        Schema.encodeOption(Schema.toCodecJson(schema))
      )
      return [id, Option.getOrElse(json, () => Base64.encode(content))]
    })
  )

/**
 * Adds this node's metadata to its status document, until the scope closes. The document leaves out the values of other
 * members, because the documents of 100 nodes would otherwise have 100 copies of each value.
 *
 * @param membership the service that the application gets, because {@link schemas} has its schemas under that service
 */
export const addToStatus = (membership: Membership["Service"]) => {
  const part = Effect.map(membership.self, (self) => ({ metadata: toJson(membership, self) }))
  return Status.use((status) => status.add(part, "the metadata"))
}
