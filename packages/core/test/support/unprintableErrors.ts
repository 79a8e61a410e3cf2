const refuse = (): never => {
  throw new Error("this value cannot be read")
}

const revoked = Proxy.revocable({}, {})
revoked.revoke()

/** Values with which the code of an application can fail, and which make `String`, a template or a logger throw. */
export const unprintableErrors: Record<string, object | symbol> = {
  "an object without a prototype": Object.assign(Object.create(null), { code: 503 }),
  "an object whose toString throws": { toString: refuse },
  "an error whose message throws": Object.defineProperty(new Error(), "message", { get: refuse }),
  "an error whose cause throws": Object.defineProperty(new Error("refused"), "cause", { get: refuse }),
  "a revoked proxy": revoked.proxy,
  "a symbol": Symbol("refused")
}
