/**
 * Rows that the last release without tasks (commit fc06fedb4) has written. Never edit them.
 *
 * Each shop has one timer with the payload `"work"`. Its id describes that timer:
 *
 * | id                            | the timer                                                        |
 * | ----------------------------- | ---------------------------------------------------------------- |
 * | `timed`, `named`              | is due in an hour                                                |
 * | `running`, `namedRunning`     | has no time, and is in its first attempt                         |
 * | `started`                     | the same, at a second runner, which has stored `isStarted`       |
 * | `failed`                      | had no time, and has failed                                      |
 * | `timedFailed`, `namedFailed`  | had a time, and has failed                                       |
 * | `deleted`, `deletedFailed`    | was set without a time by the handler that has deleted the shop  |
 * | `sagaRunning`, `sagaTimed`    | has paid 10 to the bank with the shop's id, and is still running |
 * | `sagaFailed`                  | has paid, and has then failed                                    |
 * | `refused`                     | has failed with the refusal of its payment                       |
 */

/** The time of the last write, in milliseconds since 1970. */
export const recordedAt = 1799143275565

export const shops = {
  timed: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8e","at":1799146872691,"failures":0,"payload":{"version":1,"data":"work"}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799146872691
  },
  named: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8f","name":"next","at":1799146872695,"failures":0,"payload":{"version":1,"data":"work"}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799146872695
  },
  running: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8g","at":1799143272696,"isOutbox":true,"failures":0,"payload":{"version":1,"data":"work"}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: -1
  },
  started: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8h","at":1799143272697,"isOutbox":true,"failures":0,"payload":{"version":1,"data":"work"},"isStarted":true}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: -1
  },
  namedRunning: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8i","name":"next","at":1799143272736,"isOutbox":true,"failures":0,"payload":{"version":1,"data":"work"}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: -1
  },
  failed: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8j","at":1799143273824,"failures":1,"payload":{"version":1,"data":"work"},"retries":{}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799143273824
  },
  timedFailed: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8k","at":1799143273893,"failures":1,"payload":{"version":1,"data":"work"},"retries":{}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799143273893
  },
  namedFailed: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8l","name":"next","at":1799143273935,"failures":1,"payload":{"version":1,"data":"work"},"retries":{}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799143273935
  },
  deleted: {
    value:
      `{"state":null,"timers":[{"id":"9dbb92d05a0a63d495c8m","at":1799143272855,"isOutbox":true,"failures":0,"payload":{"version":1,"data":"work"},"isAfterDeletion":true}],"history":{"epoch":"9dbb92d05a0a63d495c8n","last":1,"trimmed":0,"deleted":1}}`,
    wake: -1
  },
  deletedFailed: {
    value:
      `{"state":null,"timers":[{"id":"9dbb92d05a0a63d495c8o","at":1799143273978,"failures":1,"payload":{"version":1,"data":"work"},"isAfterDeletion":true,"retries":{}}],"history":{"epoch":"9dbb92d05a0a63d495c8p","last":1,"trimmed":0,"deleted":1}}`,
    wake: 1799143273978
  },
  sagaRunning: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8q","at":1799143272954,"isOutbox":true,"failures":0,"payload":{"version":1,"data":"work"}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: -1
  },
  sagaTimed: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8r","at":1799143273001,"failures":0,"payload":{"version":1,"data":"work"}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799143273001
  },
  sagaFailed: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8s","at":1799143274143,"failures":1,"payload":{"version":1,"data":"work"},"retries":{}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799143274143
  },
  refused: {
    value:
      `{"state":{"version":1,"data":["old"]},"timers":[{"id":"9dbb92d05a0a63d495c8t","at":1799143274145,"failures":1,"payload":{"version":1,"data":"work"},"retries":{"Bank/refused Pay 0":1}}],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    wake: 1799143274145
  }
}

export const banks = {
  sagaRunning: {
    value: `{"state":{"version":1,"data":10},"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "timer:9dbb92d05a0a63d495c8q/Pay/0/0",
      value:
        "{\"reply\":\"{\\\"_tag\\\":\\\"Success\\\",\\\"value\\\":null}\",\"request\":\"91k9ts.3khkxg 91k9ts.3khkxg 1g0dfj5.1n6ulkj\"}",
      expires: 1799748073116
    }]
  },
  sagaTimed: {
    value: `{"state":{"version":1,"data":10},"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "timer:9dbb92d05a0a63d495c8r/Pay/0/0",
      value:
        "{\"reply\":\"{\\\"_tag\\\":\\\"Success\\\",\\\"value\\\":null}\",\"request\":\"91k9ts.3khkxg 91k9ts.3khkxg 1g0dfj5.1n6ulkj\"}",
      expires: 1799748073199
    }]
  },
  sagaFailed: {
    value: `{"state":{"version":1,"data":10},"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "timer:9dbb92d05a0a63d495c8s/Pay/0/0",
      value:
        "{\"reply\":\"{\\\"_tag\\\":\\\"Success\\\",\\\"value\\\":null}\",\"request\":\"91k9ts.3khkxg 91k9ts.3khkxg 1g0dfj5.1n6ulkj\"}",
      expires: 1799748073168
    }]
  },
  refused: {
    value: `{"state":null,"timers":[],"history":{"epoch":"","last":0,"trimmed":0,"deleted":0}}`,
    receipts: [{
      id: "timer:9dbb92d05a0a63d495c8t/Pay/0/0",
      value:
        "{\"reply\":\"{\\\"_tag\\\":\\\"Failure\\\",\\\"cause\\\":[{\\\"_tag\\\":\\\"Fail\\\",\\\"error\\\":\\\"no\\\"}]}\",\"request\":\"91k9ts.3khkxg 91k9ts.3khkxg 1g0dfj5.1n6ulkj\"}",
      expires: 1799748073145
    }]
  }
}
