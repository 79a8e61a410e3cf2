/** Reads all sections of a member's metadata, for the parts of a node that have no `Metadata.Service`. */
import * as Base64 from "effect/encoding/Base64"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { binary } from "../internal/binary.ts"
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
