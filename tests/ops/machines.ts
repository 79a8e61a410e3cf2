/** Machines for `pnpm test:ops`: network namespaces on a bridge. Needs `ip`, `nft`, `unshare` and `nsenter`. */
import { Effect, Schema } from "effect"
import { run, startCommand } from "../support/processes.ts"

export class OpsFailed extends Schema.TaggedError<OpsFailed>()("OpsFailed", { message: Schema.String }) {}

/** Creates a network with the addresses `10.0.<number>.*`. Call it only in a network namespace of your own. */
export const makeNetwork = Effect.fnUntraced(function*(number: number) {
  const bridge = `bridge${number}`
  yield* run("ip", ["link", "add", bridge, "up", "type", "bridge"])

  /** Adds a machine. Its namespace lasts until the scope closes. */
  return Effect.fnUntraced(function*(index: number) {
    const holder = yield* startCommand("unshare", ["--net", "sh", "-c", "echo $$; exec cat"])
    const [, pid] = yield* holder.wrote(/(\d+)\n/)
    const enter = ["--target", pid!, "--net"]
    const shell = (script: string) => run("nsenter", [...enter, "sh", "-ec", script])
    const host = `10.0.${number}.${index}`
    const port = `port${number}x${index}`
    yield* run("ip", ["link", "add", port, "up", "master", bridge, "type", "veth", "peer", "eth0", "netns", pid!])
    yield* shell(`ip link set lo up; ip link set eth0 up; ip address add ${host}/24 dev eth0`)
    return {
      host,
      shell,
      /** Starts any command on the machine. */
      enter: (command: ReadonlyArray<string>, env: Record<string, string> = {}) =>
        startCommand("nsenter", [...enter, ...command], { env }),
      start: (args: ReadonlyArray<string>, env: Record<string, string>) =>
        startCommand("nsenter", [...enter, process.execPath, ...args], { env }),
      /** Drops the arriving packets that match an expression of nftables. */
      block: (match: string) =>
        shell(`nft 'table ip fault { chain input { type filter hook input priority 0; iif eth0 ${match} drop; }; }'`),
      /** Refuses to send the packets that match an expression of nftables. The sender of a datagram then gets EPERM. */
      refuse: (match: string) =>
        shell(`nft 'table ip fault { chain output { type filter hook output priority 0; oif eth0 ${match} drop; }; }'`),
      unblock: shell("nft flush ruleset"),
      unplug: run("ip", ["link", "set", port, "nomaster"]),
      plug: run("ip", ["link", "set", port, "master", bridge])
    }
  })
})

export type Machine = Effect.Success<ReturnType<Effect.Success<ReturnType<typeof makeNetwork>>>>
