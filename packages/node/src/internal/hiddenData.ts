/**
 * Refuses folders that would hide stored data.
 *
 * Earlier releases kept the white space around a variable's value, lost a variable after a byte order mark, and took
 * `~/data` literally. With `GOSSIP_DIRECTORY="/data "`, they stored the maps beside `/data`. A node that reads the same
 * variable as `/data` would start with empty maps. So this module works out the folders of those releases, and fails
 * if they differ from the present ones and have data.
 */
import type { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import { findDeployment, TextForms, Variables } from "@effect-gossip/core/internal"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Fs from "node:fs"
import * as Os from "node:os"
import * as Path from "node:path"
import { invalid } from "./invalidOption.ts"
import * as LocalFolder from "./localFolder.ts"
import { clusterFolder } from "./storeFolders.ts"

/** The settings that decide where a node stores its data. */
export interface Places {
  readonly cluster: string
  readonly directory?: string | undefined
  readonly localDirectory?: string | undefined
  /** Only a node with local discovery has data in `localDirectory`. */
  readonly isLocal: boolean
}

/** A folder with data. `to` is where the node looks for this data now, if it does so in any folder. */
interface Move {
  readonly from: string
  readonly to: string | undefined
}

/** A folder that cannot be read counts as empty, because no node of this user can have stored anything there. */
const entriesOf = (folder: string): ReadonlyArray<Fs.Dirent> => {
  try {
    return Fs.readdirSync(folder, { withFileTypes: true })
  } catch {
    return []
  }
}

/** Locks, keys and addresses are no data, because a node makes them again. */
const hasData = (folder: string): boolean =>
  entriesOf(folder).some((entry) =>
    entry.isDirectory() ? hasData(Path.join(folder, entry.name)) : /\.(log|snapshot|sqlite)$/.test(entry.name)
  )

const hidesData = ({ from, to }: Move): boolean => {
  if (!hasData(from)) return false
  const isSameFolder = to !== undefined && Fs.existsSync(to) && Fs.realpathSync(to) === Fs.realpathSync(from)
  return !isSameFolder
}

const movesOfMaps = (former: Places, present: Places): ReadonlyArray<Move> => {
  if (former.directory === undefined) return []
  const to = present.directory === undefined ? undefined : clusterFolder(present.directory, present.cluster)
  return [{ from: clusterFolder(former.directory, former.cluster), to }]
}

const movesOfLocalFolders = (former: Places, present: Places): ReadonlyArray<Move> => {
  if (!former.isLocal) return []
  const parentOf = ({ localDirectory }: Places): string => Path.resolve(localDirectory ?? LocalFolder.defaultParent())
  const prefix = LocalFolder.prefixOf(former.cluster)
  return entriesOf(parentOf(former)).filter(({ name }) => name.startsWith(prefix)).map(({ name }) => {
    const presentName = LocalFolder.prefixOf(present.cluster) + name.slice(prefix.length)
    const to = present.isLocal ? Path.join(parentOf(present), presentName) : undefined
    return { from: Path.join(parentOf(former), name), to }
  })
}

/** Quotes the paths, because they may differ only in white space. */
const describeMove = ({ from, to }: Move): string =>
  to === undefined
    ? `"${from}" has data that this node would no longer find`
    : `"${from}" has data that belongs in "${to}"`

/** Returns sentences that name the data which the change from `former` to `present` hides, if there is any. */
const describeHiddenData = (former: Places, present: Places): string | undefined => {
  const moves = [...movesOfMaps(former, present), ...movesOfLocalFolders(former, present)].filter(hidesData)
  if (moves.length === 0) return undefined
  return `${moves.map(describeMove).join(", and ")}. Stop all processes, and move the data`
}

/**
 * Returns the folder that the author of a path such as `~/data # the volume` has probably meant, or `undefined` if the
 * path has a variable other than the home directory.
 */
const intendedPath = (path: string): string | undefined => {
  const intended = path
    .trim()
    .replace(TextForms.pathComment, "")
    .replaceAll(/^["'`]|["'`]$/g, "")
    .replace(/^(~|\$HOME|\$\{HOME\}|\$\(HOME\)|%USERPROFILE%)(?=[\\/]|$)/, () => Os.homedir())
  return TextForms.findPathMistake(intended) === undefined ? intended : undefined
}

/** Fails if a folder is not meant as it is written. The error also names the data that is stored under that name. */
const checkPaths = Effect.fnUntraced(
  function*(former: Places, present: Places): Effect.fn.Return<void, GossipError<InvalidOption>> {
    for (const option of ["directory", "localDirectory"] as const) {
      const path = present[option] ?? ""
      const mistake = TextForms.findPathMistake(path)
      if (mistake === undefined) continue
      const intended = intendedPath(path)
      const isLocal = present.isLocal && (option === "directory" || intended !== undefined)
      const hidden = describeHiddenData(former, { ...present, [option]: intended, isLocal })
      return yield* invalid(option, hidden === undefined ? mistake : `${mistake}. ${hidden}`)
    }
  }
)

/** A deployed node must keep the name of its cluster even without files, because the other nodes may have maps in memory. */
const describeNewCluster = Effect.fnUntraced(
  function*(former: Places, present: Places): Effect.fn.Return<string | undefined> {
    if (former.cluster === present.cluster || Option.isNone(yield* findDeployment)) return undefined
    return `They formed the cluster "${former.cluster}", whose data this node would not get in the cluster "${present.cluster}". `
      + "Save the file without the byte order mark. If the first cluster has your data, also remove the variable"
  }
)

/** The options of the program, which override the variables. */
interface Options {
  readonly discovery?: string | undefined
  readonly seeds?: ReadonlyArray<string> | undefined
}

/** Whether earlier releases found neither seeds nor another discovery in the options and the variables. */
const lackedDiscovery = Effect.fnUntraced(function*({ discovery, seeds }: Options): Effect.fn.Return<boolean> {
  const named = discovery ?? (yield* Variables.formerText("discovery"))
  const hadSeeds = seeds === undefined ? (yield* Variables.formerText("seeds")) !== undefined : seeds.length > 0
  return named === undefined && !hadSeeds
})

/**
 * Fails if a folder is mistyped, or if earlier releases have stored data in other folders for the same variables.
 *
 * @param extensionOptions the options of a package that wraps the node. Each of them may choose the discovery.
 */
export const check = Effect.fnUntraced(function*(
  present: Places,
  options: Options,
  extensionOptions: ReadonlyArray<string>
): Effect.fn.Return<void, GossipError<InvalidOption>> {
  const discoveryOptions = ["discovery", "seeds", ...extensionOptions]
  const changes = yield* Variables.findChanges(["directory", "localDirectory", "cluster", ...discoveryOptions], options)
  const formerValue = (option: "cluster" | "directory" | "localDirectory"): string | undefined => {
    const change = changes.find((each) => each.option === option)
    return change === undefined ? present[option] : change.former
  }
  const hasNewDiscovery = changes.some(({ former, option }) =>
    former === undefined && discoveryOptions.includes(option)
  )
  const former: Places = {
    cluster: formerValue("cluster") ?? "default",
    directory: formerValue("directory"),
    localDirectory: formerValue("localDirectory"),
    isLocal: present.isLocal || (hasNewDiscovery && (yield* lackedDiscovery(options)))
  }
  yield* checkPaths(former, present)
  const [first] = changes
  if (first === undefined) return
  const hidden = describeHiddenData(former, present) ?? (yield* describeNewCluster(former, present))
  if (hidden === undefined) return
  return yield* invalid(first.option, `${changes.map(({ cause }) => cause).join(". ")}. ${hidden}`)
})
