/**
 * Lets a user's bundler drop the unused declarations of a large file.
 *
 * A bundler must keep each top-level call, such as `Schema.Struct(...)`, because it could have side effects. This plugin
 * puts each such value into a call that it marks as pure. So a declaration must not rely on a side effect of its value.
 */
import { type Plugin, RolldownMagicString } from "rolldown"
import type { ESTree } from "rolldown/utils"

/** Returns the parts of a node that run when the file loads, and that a bundler may take for side effects. */
const evaluated = (node: ESTree.Node | null): ReadonlyArray<ESTree.Node> => {
  if (node === null) return []
  switch (node.type) {
    case "ExportNamedDeclaration":
      return evaluated(node.declaration)
    case "VariableDeclaration":
      return node.declarations.flatMap(({ init }) => evaluated(init))
    case "ClassDeclaration":
    case "ClassExpression":
      return [
        ...evaluated(node.superClass),
        ...node.body.body.flatMap((part) =>
          part.type === "PropertyDefinition" && part.static ? evaluated(part.value) : []
        )
      ]
    case "ArrowFunctionExpression":
    case "FunctionExpression":
      return []
    default:
      return /(Expression|TemplateLiteral)$/.test(node.type) ? [node] : []
  }
}

export const pureDeclarations: Plugin = {
  name: "pure-declarations",
  renderChunk(code) {
    const text = new RolldownMagicString(code)
    for (const { end, start } of this.parse(code).body.flatMap(evaluated)) {
      text.appendLeft(start, "/* @__PURE__ */ (() => (").appendLeft(end, "))()")
    }
    return text
  }
}
