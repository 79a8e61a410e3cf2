/** Saves built packages in the folder `vendor` of the current project, and installs them. `install.js` says why it is JavaScript. */
import { spawnSync } from "node:child_process"
import { createHash } from "node:crypto"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { checkPeer, rangeOfPeer } from "./peers.js"
import { dependencyOf, readManifest, setDependency, writeManifest } from "./project.js"
import { run, say } from "./terminal.js"

/** The name has a hash of the content, because Yarn would otherwise take an update from its cache. */
const saveTarball = (file, vendor, snapshot) => {
  const bytes = Fs.readFileSync(file)
  const hash = createHash("sha256").update(bytes).digest("hex").slice(0, 8)
  const path = `${vendor}/${Path.basename(file, ".tgz")}-${hash}.tgz`
  snapshot.keep(path)
  Fs.writeFileSync(path, bytes)
  return `file:${path}`
}

/** The usual `.gitignore` has `*.tgz`, so `git add vendor` would silently skip the packages. */
const keepTarballsInGit = (vendor, snapshot) => {
  const [file, rule] = [`${vendor}/.gitignore`, "!effect-gossip-*.tgz"]
  const rules = Fs.existsSync(file) ? Fs.readFileSync(file, "utf8") : ""
  if (rules.includes(rule)) return
  snapshot.keep(file)
  Fs.appendFileSync(file, rules === "" ? `${rule}\n` : `\n${rule}\n`)
}

/** The package manager has succeeded, so it does not restore `node_modules` by itself if a version does not fit. */
const checkInstalledPeers = async (peers, manager, snapshot) => {
  try {
    for (const [name, needed] of Object.entries(peers)) checkPeer(name, needed)
  } catch (error) {
    snapshot.restore()
    if (manager.modules.some(Fs.existsSync)) await run("Restoring node_modules", manager.install, process.cwd())
    throw error
  }
}

const adviseOnYarn = (manifest, peers, { isInWorkspace }) => {
  if (isInWorkspace) say("Run it at the root of the workspace, because Yarn 1 finds no tarball from another folder.")
  if ("@effect/platform-node" in peers && dependencyOf(manifest, "redis") === undefined) {
    say("The index of @effect/platform-node imports its peer redis. If you import that index, run: yarn add redis@6")
  }
}

/** Installs the list that `tarballs.ts` has written. Each file that may change is first added to `snapshot`. */
export const install = async ({ folder, packages, peers }, manager, snapshot) => {
  const { vendor } = manager
  for (const path of [vendor, ...manager.modules]) snapshot.keepAbsence(path)
  for (const path of ["package.json", ...manager.files]) snapshot.keep(path)
  Fs.mkdirSync(vendor, { recursive: true })
  keepTarballsInGit(vendor, snapshot)

  // Without this file, npm would install into a parent folder that has one.
  const manifest = readManifest(".") ?? { private: true, type: "module" }
  const replaced = []
  for (const { file, isForTests, name } of packages) {
    const [before, after] = [dependencyOf(manifest, name) ?? "", saveTarball(Path.join(folder, file), vendor, snapshot)]
    setDependency(manifest, name, after, isForTests ? "devDependencies" : "dependencies")
    const [, tarball] = /^file:(?:\.\/)?((?:\.\.\/)*vendor\/effect-gossip-[\w.-]+\.tgz)$/.exec(before) ?? []
    if (tarball !== undefined && !after.endsWith(tarball)) replaced.push(tarball)
  }
  for (const [name, needed] of Object.entries(peers)) {
    setDependency(manifest, name, rangeOfPeer(manifest, name, needed), "dependencies")
  }
  writeManifest(".", manifest)

  if (manager.name === "yarn" || manager.name === "bun") {
    say(`3/3 Saved the packages in vendor, and added them to package.json. To install them, run: ${manager.install}`)
    if (manager.name === "yarn") adviseOnYarn(manifest, peers, manager)
  } else {
    await run(`3/3 Installing with ${manager.name}`, manager.install, process.cwd())
    await checkInstalledPeers(peers, manager, snapshot)
    say("Installed effect-gossip.")
  }
  // No rule inside a folder helps if git ignores the folder itself.
  const tarballs = `${vendor}/effect-gossip-*.tgz`
  const isIgnored = spawnSync("git", ["check-ignore", "--no-index", tarballs]).status === 0
  if (isIgnored) say(`git ignores the folder ${vendor}. To add the packages, run: git add --force ${tarballs}`)
  for (const tarball of replaced) {
    const mayBeInUse = manager.isInWorkspace || JSON.stringify(manifest).includes(tarball)
    if (mayBeInUse) say(`Delete ${tarball} if nothing else needs it.`)
    else Fs.rmSync(tarball, { force: true })
  }
}
