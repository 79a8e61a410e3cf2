/** The data that the programs of `../processEnd.system.test.ts` share. */
import { Gossip, Presence, ReplicatedCrdt, ReplicatedMap, Topic } from "@effect-gossip/core"
import { ORSet, PNCounter } from "@effect-gossip/core/Crdt"
import { NodeGossip } from "@effect-gossip/node"
import { Layer, Schema } from "effect"

export const TextSet = ORSet(Schema.String)

export class Texts extends ReplicatedMap.Service<Texts>()("Texts", { key: Schema.String, value: Schema.String }) {}
export class Count extends ReplicatedCrdt.Service<Count>()("Count", { crdt: PNCounter }) {}
export class Tags extends ReplicatedCrdt.Service<Tags>()("Tags", { crdt: TextSet }) {}
export class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}
export class Users extends Presence.Service<Users>()("Users", { key: Schema.String, value: Schema.Null }) {}

export const Node = NodeGossip.layer({ cluster: "process-end" })

export const Main = Layer.mergeAll(Texts.layer, Count.layer, Tags.layer, News.layer, Users.layer).pipe(
  Gossip.provideNode(Node)
)
