/**
 * Rows and receipts that version 0.2.0 has stored in the middle of tasks. Its `finish` was an effect. Never edit them.
 *
 * Each shop has one task, whose first call asks the bank with the same id to pay 10. The id says what has happened:
 *
 * | id                 | the task                                                             |
 * | ------------------ | -------------------------------------------------------------------- |
 * | `running`, `named` | has paid, and is in its first attempt. `named` comes from `setTask`  |
 * | `keyed`            | the same, but its call has the key `first`                           |
 * | `failed`           | has paid, and has then failed                                        |
 * | `finishing`        | has paid, and has failed at a call in an `ensuring` around `finish`  |
 * | `refusalCaught`    | has caught the refusal of its payment, and is in its first attempt   |
 * | `refused`          | has failed with the refusal of its payment                           |
 */
import type { Write } from "../../../src/EntityStore.ts"

/** The time of the kill, in milliseconds since 1970. */
export const recordedAt = 1799184406600

export const rows: Readonly<Record<string, Partial<Write>>> = {
  "Bank/failed": {
    value: `{"state":{"version":1,"data":10},"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "timer:1fc61f2fc1404f0b70578/Pay/0/0",
      expires: 1799789203576,
      value:
        `{"reply":"{\\"_tag\\":\\"Success\\",\\"value\\":null}","request":"1hycjru.cr2bl2 1hycjru.cr2bl2 gtftnp.olqnq3"}`
    }]
  },
  "Bank/finishing": {
    value: `{"state":{"version":1,"data":10},"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "timer:1fc61f2fc1404f0b7057a/Pay/0/0",
      expires: 1799789203600,
      value:
        `{"reply":"{\\"_tag\\":\\"Success\\",\\"value\\":null}","request":"1hycjru.cr2bl2 1hycjru.cr2bl2 gtftnp.olqnq3"}`
    }]
  },
  "Bank/keyed": {
    value: `{"state":{"version":1,"data":10},"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "key:first",
      expires: 1799270803519,
      value:
        `{"reply":"{\\"_tag\\":\\"Success\\",\\"value\\":null}","request":"1hycjru.cr2bl2 1hycjru.cr2bl2 gtftnp.olqnq3"}`
    }]
  },
  "Bank/named": {
    value: `{"state":{"version":1,"data":10},"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "timer:1fc61f2fc1404f0b70573/Pay/0/0",
      expires: 1799789203477,
      value:
        `{"reply":"{\\"_tag\\":\\"Success\\",\\"value\\":null}","request":"1hycjru.cr2bl2 1hycjru.cr2bl2 gtftnp.olqnq3"}`
    }]
  },
  "Bank/refusalCaught": {
    value: `{"state":null,"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    isEmpty: true,
    receipts: [{
      id: "timer:1fc61f2fc1404f0b7057c/Pay/0/0",
      expires: 1799789203635,
      value:
        `{"reply":"{\\"_tag\\":\\"Failure\\",\\"cause\\":[{\\"_tag\\":\\"Fail\\",\\"error\\":\\"refused\\"}]}","request":"1hycjru.cr2bl2 1hycjru.cr2bl2 gtftnp.olqnq3"}`
    }]
  },
  "Bank/refused": {
    value: `{"state":null,"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    isEmpty: true,
    receipts: [{
      id: "timer:1fc61f2fc1404f0b7057e/Pay/0/0",
      expires: 1799789203649,
      value:
        `{"reply":"{\\"_tag\\":\\"Failure\\",\\"cause\\":[{\\"_tag\\":\\"Fail\\",\\"error\\":\\"refused\\"}]}","request":"1hycjru.cr2bl2 1hycjru.cr2bl2 gtftnp.olqnq3"}`
    }]
  },
  "Bank/running": {
    value: `{"state":{"version":1,"data":10},"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "timer:1fc61f2fc1404f0b70571/Pay/0/0",
      expires: 1799789203434,
      value:
        `{"reply":"{\\"_tag\\":\\"Success\\",\\"value\\":null}","request":"1hycjru.cr2bl2 1hycjru.cr2bl2 gtftnp.olqnq3"}`
    }]
  },
  "Shop/failed": {
    value:
      `{"state":null,"timers":[{"id":"1fc61f2fc1404f0b70578","at":1799184404567,"payload":{"version":1,"data":null},"retries":{},"isTask":true,"failures":1}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799184404567
  },
  "Shop/finishing": {
    value:
      `{"state":null,"timers":[{"id":"1fc61f2fc1404f0b7057a","at":1799184404602,"payload":{"version":1,"data":null},"retries":{},"isTask":true,"failures":1}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799184404602
  },
  "Shop/keyed": {
    value:
      `{"state":null,"timers":[{"id":"1fc61f2fc1404f0b70576","at":1799184403433,"payload":{"version":1,"data":null},"isOutbox":true,"isTask":true,"failures":0}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: -1
  },
  "Shop/named": {
    value:
      `{"state":null,"timers":[{"id":"1fc61f2fc1404f0b70573","name":"pay","at":1799184403399,"payload":{"version":1,"data":null},"isOutbox":true,"isTask":true,"failures":0}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: -1
  },
  "Shop/refusalCaught": {
    value:
      `{"state":null,"timers":[{"id":"1fc61f2fc1404f0b7057c","at":1799184403546,"payload":{"version":1,"data":null},"isOutbox":true,"isTask":true,"failures":0}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: -1
  },
  "Shop/refused": {
    value:
      `{"state":null,"timers":[{"id":"1fc61f2fc1404f0b7057e","at":1799184404642,"payload":{"version":1,"data":null},"retries":{"Bank/refused Pay 0":1},"isTask":true,"failures":1}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799184404642
  },
  "Shop/running": {
    value:
      `{"state":null,"timers":[{"id":"1fc61f2fc1404f0b70571","at":1799184403362,"payload":{"version":1,"data":null},"isOutbox":true,"isTask":true,"failures":0}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: -1
  }
}
