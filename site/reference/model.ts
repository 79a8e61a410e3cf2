/**
 * Changes TypeDoc's model, so that the reference is easy to read for code that uses Effect. Types keep the names that
 * they have in the source, and schemas and services appear as lists of properties.
 */
import {
  type Application,
  type Comment,
  type Context,
  Converter,
  type DeclarationReflection,
  type Reflection,
  ReflectionKind,
  type SignatureReflection
} from "typedoc"
import * as ts from "typescript"
import { modules } from "./modules.ts"

const moduleNames = new Map(modules.map(({ file, name }) => [file.replace(/\.ts$/, ""), name]))

export const simplifyModel = (app: Application): void => {
  const { converter } = app

  // show the names of types as in the source, for example `options: Options` instead of all properties of the options
  converter.on(Converter.EVENT_BEGIN, (context: Context) => {
    context.convertingTypeNode = true
  })
  converter.on(
    Converter.EVENT_CREATE_SIGNATURE,
    (context: Context, signature: SignatureReflection, declaration?: ts.SignatureDeclaration | ts.JSDocSignature) => {
      if (declaration === undefined || ts.isJSDocSignature(declaration)) return
      if (/\/node_modules\//.test(declaration.getSourceFile().fileName)) return
      const scope = context.withScope(signature)
      if (declaration.type !== undefined) {
        context.project.removeTypeReflections(signature.type)
        signature.type = converter.convertType(scope, declaration.type)
      }
      for (const [index, parameter] of (signature.parameters ?? []).entries()) {
        if (parameter.name === "__namedParameters") parameter.name = "options"
        const type = declaration.parameters[index]?.type
        if (type === undefined) continue
        context.project.removeTypeReflections(parameter.type)
        parameter.type = converter.convertType(scope.withScope(parameter), type)
      }
    }
  )

  converter.on(Converter.EVENT_RESOLVE_BEGIN, (context: Context) => {
    context.setActiveProgram(context.programs[0])
    for (const module of context.project.children ?? []) {
      module.name = moduleNames.get(module.name) ?? module.name
      const comment = moduleComment(context, module)
      if (comment !== undefined) module.comment = comment
      preferExportComments(context, module)
      for (const reflection of [...module.children ?? []]) {
        for (const declaration of [reflection, ...reflection.children ?? []]) delete declaration.defaultValue
        if (reflection.kindOf(ReflectionKind.Namespace)) inlineNamespace(reflection)
        if (reflection.kindOf(ReflectionKind.Class)) expandService(context.withScope(module), reflection)
        if (reflection.kindOf(ReflectionKind.TypeAlias)) {
          expandSchema(context.withScope(module), reflection)
          mergeSchema(context, module, reflection)
        }
        if (isInterfaceOfSchema(context, reflection)) mergeSchema(context, module, reflection)
      }
    }
  })
}

/** Returns the comment before a node, without the tag `@since`. */
const commentOf = (context: Context, node: ts.Node | undefined): Comment | undefined => {
  const comment = node && context.getNodeComment(node, false)
  comment?.removeTags("@since")
  return comment
}

/** Returns the comment before the first import. TypeDoc itself uses this comment only if it has the tag `@module`. */
const moduleComment = (context: Context, module: DeclarationReflection): Comment | undefined =>
  commentOf(context, context.getSymbolFromReflection(module)?.declarations?.find(ts.isSourceFile)?.statements[0])

/** If a line `export { X } from "…"` has a comment, this comment becomes the documentation of `X`. */
const preferExportComments = (context: Context, module: DeclarationReflection): void => {
  const symbol = context.getSymbolFromReflection(module)
  if (symbol === undefined) return
  const exports = new Map(context.checker.getExportsOfModule(symbol).map((symbol) => [symbol.name, symbol]))
  for (const member of module.children ?? []) {
    const target = member.isReference() ? member.tryGetTargetReflectionDeep() : undefined
    const specifier = exports.get(member.name)?.declarations?.find(ts.isExportSpecifier)
    const comment = commentOf(context, specifier) ?? target?.comment?.clone()
    if (comment === undefined) continue
    member.comment = comment
    for (const signature of member.signatures ?? []) signature.comment = comment
  }
}

/** Shows a namespace such as `Metrics` as a list of properties. Otherwise it would get a page of its own. */
const inlineNamespace = (namespace: DeclarationReflection): void => {
  namespace.kind = ReflectionKind.Interface
  for (const member of namespace.children ?? []) {
    member.kind = ReflectionKind.Property
    member.comment?.removeTags("@category")
  }
}

/** If a class is a `Context.Service`, shows the properties of the service as those of the class. */
const expandService = (context: Context, reflection: DeclarationReflection): void => {
  const symbol = context.getSymbolFromReflection(reflection)
  const service = symbol && context.checker.getTypeOfSymbol(symbol).getProperty("Service")
  if (service === undefined) return
  // Hide the constructor, because an application gets a service from its layer.
  for (const member of reflection.getChildrenByKind(ReflectionKind.Constructor)) {
    context.project.removeReflection(member)
  }
  const type = context.converter.convertType(context.withScope(reflection), context.checker.getTypeOfSymbol(service))
  if (type.type === "reflection") context.project.mergeReflections(type.declaration, reflection)
}

const isObject = (type: ts.Type): boolean =>
  type.isIntersection() ? type.types.every(isObject) : (type.flags & ts.TypeFlags.Object) !== 0

/**
 * Replaces the type `typeof Options.Encoded` by a list of the options. Replaces other types that come from a schema by
 * their definition.
 */
const expandSchema = (context: Context, reflection: DeclarationReflection): void => {
  const declaration = context.getSymbolFromReflection(reflection)?.declarations?.find(ts.isTypeAliasDeclaration)
  if (declaration === undefined) return
  const parts = ts.isIntersectionTypeNode(declaration.type) ? declaration.type.types : [declaration.type]
  if (!parts.some(ts.isTypeQueryNode)) return
  const type = context.checker.getTypeAtLocation(declaration.type)
  const scope = context.withScope(reflection)
  if (isObject(type)) {
    delete reflection.type
    for (const property of type.getProperties()) context.converter.convertSymbol(scope, property)
  } else {
    reflection.type = context.converter.convertType(scope, type)
  }
}

/** Whether an export has a form such as `interface Options extends Schema.Codec.Encoded<typeof Options> {}`. */
const isInterfaceOfSchema = (context: Context, reflection: DeclarationReflection): boolean => {
  if (!reflection.kindOf(ReflectionKind.Interface)) return false
  const declaration = context.getSymbolFromReflection(reflection)?.declarations?.find(ts.isInterfaceDeclaration)
  const baseTypes = declaration?.heritageClauses?.flatMap(({ types }) => types) ?? []
  return baseTypes.some(({ typeArguments }) => typeArguments?.some(ts.isTypeQueryNode))
}

/** If a schema and a type have the same name, shows them as one export. */
const mergeSchema = (context: Context, module: DeclarationReflection, type: DeclarationReflection): void => {
  const isSchema = (other: Reflection) => other.kindOf(ReflectionKind.Variable) && other.name === type.name
  const schema = module.children?.find(isSchema)
  if (schema === undefined) return
  if (schema.comment !== undefined && !type.comment?.hasVisibleComponent(["@category"])) type.comment = schema.comment
  context.project.removeReflection(schema)
}
