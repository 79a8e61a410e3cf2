/** Reads and restores the project into which `install.js` installs. It is JavaScript for the same reason as that file. */
import * as Fs from "node:fs"
import * as Path from "node:path"

const manifestIn = (folder) => Path.join(folder, "package.json")

/** Returns `undefined` if the folder has no `package.json`. Like npm, it accepts a byte order mark. */
export const readManifest = (folder) => {
  if (!Fs.existsSync(manifestIn(folder))) return undefined
  try {
    return JSON.parse(Fs.readFileSync(manifestIn(folder), "utf8").replace(/^\uFEFF/, ""))
  } catch (error) {
    throw new Error(`${Path.resolve(manifestIn(folder))} is not valid JSON: ${error.message}`, { cause: error })
  }
}

/** Keeps the indentation and the line ends of an existing file. */
export const writeManifest = (folder, manifest) => {
  const before = Fs.existsSync(manifestIn(folder)) ? Fs.readFileSync(manifestIn(folder), "utf8") : ""
  const text = `${JSON.stringify(manifest, undefined, /^[ \t]+/m.exec(before)?.[0] ?? 2)}\n`
  Fs.writeFileSync(manifestIn(folder), before.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text)
}

const listOf = (manifest, name) =>
  ["dependencies", "devDependencies"].find((list) => manifest?.[list]?.[name] !== undefined)

export const dependencyOf = (manifest, name) => manifest?.[listOf(manifest, name)]?.[name]

/** A dependency stays in the list that has it. */
export const setDependency = (manifest, name, version, listIfNew) => {
  const list = listOf(manifest, name) ?? listIfNew
  const entries = Object.entries({ ...manifest[list], [name]: version })
  manifest[list] = Object.fromEntries(entries.toSorted(([a], [b]) => a.localeCompare(b, "en")))
}

/** An install can change each of the `files`. The first one that a folder has shows its package manager. */
const managers = [
  { name: "pnpm", install: "pnpm install --no-frozen-lockfile", files: ["pnpm-lock.yaml", "pnpm-workspace.yaml"] },
  { name: "yarn", install: "yarn install", files: ["yarn.lock"] },
  { name: "bun", install: "bun install", files: ["bun.lock", "bun.lockb"] },
  { name: "npm", install: "npm install", files: ["package-lock.json", "npm-shrinkwrap.json"] }
]

const managerOf = (folder) => {
  const declared = readManifest(folder)?.packageManager ?? ""
  return managers.find(({ name }) => declared.startsWith(`${name}@`)) ??
    managers.find(({ files }) => files.some((file) => Fs.existsSync(Path.join(folder, file))))
}

/** A project below the root of a workspace need not be a member of it. */
const isWorkspaceOf = (project, folder) => {
  if (Fs.existsSync(Path.join(folder, "pnpm-workspace.yaml"))) return managerOf(project)?.name !== "npm"
  const workspaces = readManifest(folder)?.workspaces
  if (workspaces === undefined || folder === project) return workspaces !== undefined
  const globs = Array.isArray(workspaces) ? workspaces : workspaces.packages ?? []
  const matches = (glob) => Path.matchesGlob(Path.relative(folder, project), Path.join(glob.replace(/^!/, ""), "."))
  return globs.findLast(matches)?.startsWith("!") === false
}

const findWorkspaceRoot = (project, folder = project) => {
  if (isWorkspaceOf(project, folder)) return folder
  return folder === Path.dirname(folder) ? undefined : findWorkspaceRoot(project, Path.dirname(folder))
}

/**
 * Returns the package manager of a project or of its workspace, what it can change in both, and the relative
 * path of the folder `vendor`. A new project gets the one that has started this program.
 */
export const findManager = (project) => {
  const workspace = findWorkspaceRoot(project)
  const folders = [project, workspace ?? project]
  const manager = folders.map(managerOf).find((found) => found !== undefined) ??
    managers.find(({ name }) => process.env.npm_config_user_agent?.startsWith(`${name}/`)) ??
    managers.at(-1)
  const files = folders.flatMap((folder) => manager.files.map((file) => Path.join(folder, file)))
  // npm fails with ERESOLVE if two members of a workspace have the same package from different files.
  const owner = manager.name === "npm" ? workspace ?? project : project
  const vendor = `${Path.relative(project, owner).replaceAll(Path.sep, "/") || "."}/vendor`
  const modules = folders.map((folder) => Path.join(folder, "node_modules"))
  return { ...manager, files, modules, vendor, isInWorkspace: workspace !== undefined }
}

/** Returns the version of a package in the project or its workspace, or `undefined` if neither has installed it. */
export const installedVersionOf = (name, project) =>
  [project, findWorkspaceRoot(project) ?? project]
    .map((folder) => readManifest(Path.join(folder, "node_modules", name))?.version)
    .find((version) => version !== undefined)

/**
 * Returns the project's `.npmrc` as npm reads it: that of the workspace comes first, and variables are expanded, which
 * pnpm would not do. Its paths become absolute, so that the text works in another folder.
 */
export const readNpmrc = (project) => {
  const folder = [findWorkspaceRoot(project) ?? project, project].find((it) => Fs.existsSync(Path.join(it, ".npmrc")))
  if (folder === undefined) return ""
  return Fs.readFileSync(Path.join(folder, ".npmrc"), "utf8")
    .replaceAll(/\$\{(\w+)\??\}/g, (reference, name) => process.env[name] ?? reference)
    .replaceAll(/(?<=\b(?:ca|cert|key)file *= *["']?)[\w.][^"'\r\n]*/g, (path) => Path.resolve(folder, path))
}

/** Remembers files, or their absence, and can put them back. */
export class Snapshot {
  /** The bytes of each file, or `undefined` if its path did not exist. */
  #contents = new Map()

  keep(path) {
    this.#contents.set(path, Fs.existsSync(path) ? Fs.readFileSync(path) : undefined)
  }

  /** For a folder. A package manager restores an existing `node_modules` by itself. */
  keepAbsence(path) {
    if (!Fs.existsSync(path)) this.#contents.set(path, undefined)
  }

  restore() {
    for (const [path, bytes] of this.#contents) {
      if (bytes === undefined) Fs.rmSync(path, { recursive: true, force: true })
      else Fs.writeFileSync(path, bytes)
    }
  }
}
