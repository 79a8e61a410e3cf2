/**
 * Version 1 of the tables of durable entities. Databases contain this data, so never change it here. If a test fails
 * with it, undo the change of the format, or add a file for a new version as `formatVersion.ts` describes.
 */

/** @param keyType is `TEXT` in SQLite, and `TEXT COLLATE "C"` in PostgreSQL */
export const definitions = (keyType: string) => [
  `CREATE TABLE gossip_entities (
    key ${keyType} PRIMARY KEY, type TEXT NOT NULL, is_empty BOOLEAN NOT NULL, version BIGINT NOT NULL,
    owner TEXT NOT NULL, shard TEXT, wake BIGINT, expires BIGINT, value TEXT, calls TEXT
  )`,
  `CREATE TABLE gossip_events (
    key ${keyType} NOT NULL, position BIGINT NOT NULL, value TEXT NOT NULL, PRIMARY KEY (key, position)
  )`,
  `CREATE TABLE gossip_receipts (
    key ${keyType} NOT NULL, id ${keyType} NOT NULL, expires BIGINT NOT NULL, value TEXT NOT NULL, PRIMARY KEY (key, id)
  )`,
  `CREATE INDEX gossip_wake ON gossip_entities (wake, key) WHERE wake IS NOT NULL`,
  `CREATE INDEX gossip_expiry ON gossip_entities (expires) WHERE expires IS NOT NULL`,
  `CREATE INDEX gossip_keyexpiry ON gossip_receipts (expires)`
]

/** The entity `a` was changed and deleted. The entity `b` had one call with a key, which has also set a timer. */
export const rows = {
  gossip_entities: [
    {
      key: "Box/a",
      type: "Box",
      is_empty: true,
      version: 2,
      owner: "601d4356faf781a8ab740",
      shard: "default:5/1",
      wake: null,
      expires: 4102444800000,
      value: `{"state":null,"timers":[],"history":{"epoch":"601d4356faf781a8ab741","last":2,"trimmed":0,"deleted":2}}`,
      calls: `[]`
    },
    {
      key: "Box/b",
      type: "Box",
      is_empty: false,
      version: 1,
      owner: "601d4356faf781a8ab742",
      shard: "default:8/1",
      wake: 4102444800000,
      expires: 4102444800000,
      value: `{"state":{"version":1,"data":["x"]},`
        + `"timers":[{"id":"601d4356faf781a8ab743","name":"later","at":4102444800000,"failures":0,"payload":{"version":1,"data":"add"}}],`
        + `"history":{"epoch":"601d4356faf781a8ab744","last":1,"trimmed":0,"deleted":0}}`,
      calls: `[]`
    }
  ],
  gossip_events: [
    { key: "Box/a", position: 1, value: `{"version":1,"data":"gone"}` },
    { key: "Box/a", position: 2, value: `null` },
    { key: "Box/b", position: 1, value: `{"version":1,"data":"x"}` }
  ],
  gossip_receipts: [
    {
      key: "Box/b",
      id: "key:order-1",
      expires: 4102444800000,
      value: String
        .raw`{"reply":"{\"_tag\":\"Success\",\"value\":[\"x\"]}","request":"4f07z7.1ur83il 4f07z7.1ur83il d1ejk7.agtz7j"}`
    }
  ]
}

/** A column `value` with the fields that a timer gets only in rare cases. */
export const valueWithRareFields = `{"state":null,`
  + `"timers":[{"id":"t","at":5,"isOutbox":true,"failures":2,"crashes":1,"isStarted":true,"retries":{"call":1},`
  + `"isAfterDeletion":true,"payload":{"version":1,"data":"add"}}],`
  + `"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`

/** A column `calls` with the call number 7 in slot 2. Its caller no longer waits for calls below number 6. */
export const calls = `[["caller",4102444800000,6,[[2,{"number":7,"reply":"done"}]]]]`

/**
 * The id of the receipt for the first call of `Pay` by the timer `t`, after that call has twice got a new key. With
 * another id, a timer that runs again after an upgrade would pay twice.
 */
export const timerReceipt = { retries: { "Account/a Pay 0": 2 }, id: "timer:t/Pay/0/2" }
