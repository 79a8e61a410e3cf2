/** Checks what `console.error` prints for each error class in a list of exports, such as `exports.txt`. */
import { Predicate } from "effect"
import * as path from "node:path"
import { inspect } from "node:util"
import { assert } from "vitest"
import { packageFolders, read } from "../support/layout.ts"
import { root } from "../support/processes.ts"

type ErrorClass = new(...args: ReadonlyArray<unknown>) => Error

const isErrorClass = (value: unknown): value is ErrorClass =>
  Predicate.isFunction(value) && value.prototype instanceof Error

/** Loads a module by its name in the list, such as `core/Topic`. */
const load = (specifier: string): Promise<Record<string, unknown>> => {
  const [name, ...rest] = specifier.split("/")
  const folder = packageFolders.find((each) => path.basename(each) === name)!
  const { exports } = JSON.parse(read(`${folder}/package.json`))
  const target: string = exports[[".", ...rest].join("/")] ?? `src/${rest.join("/")}.ts`
  return import(path.join(root, folder, target))
}

/** Returns the error classes in a list of exports. */
export const errorClassesIn = async (list: string): Promise<ReadonlySet<ErrorClass>> => {
  const specifiers = new Set(read(list).match(/^[^:\n]+(?=: [A-Z])/gm))
  const modules = await Promise.all(Array.from(specifiers, load))
  return new Set(modules.flatMap((module) => Object.values(module)).filter(isErrorClass))
}

/** Asserts that the output has the message and the stack. */
export const assertPrintable = (errorClass: ErrorClass): void => {
  // Skip the constructor of the class, because it needs valid fields, which differ for each class.
  const error = Object.setPrototypeOf(new Error("do this to repair it"), errorClass.prototype)
  assert.match(inspect(error), /do this to repair it\n\s+at /, errorClass.name)
}
