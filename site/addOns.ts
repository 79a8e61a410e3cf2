/** Reads what the add-ons contribute to the site. Without the folder `add-ons`, the site shows only the library. */
import * as fs from "node:fs"
import * as path from "node:path"
import type { Section } from "./navigation.ts"
import type { PublicModule } from "./reference/modules.ts"
import type { Keywords } from "./search.ts"

interface AddOns {
  readonly sections: ReadonlyArray<Section>
  readonly packages: ReadonlyArray<{
    readonly title: string
    readonly folder: string
    /** The pages of a package that exports names instead of modules. By default, each public module gets a page. */
    readonly modules?: ReadonlyArray<Omit<PublicModule, "packageName">>
  }>
  readonly keywords: Keywords
}

const file = path.join(import.meta.dirname, "../add-ons/site.json")

export const hasAddOns = fs.existsSync(file)

export const addOns: AddOns = hasAddOns
  ? JSON.parse(fs.readFileSync(file, "utf8"))
  : { sections: [], packages: [], keywords: {} }
