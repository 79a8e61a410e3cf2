/** Appends an item to the array that a `Map` or an `IdMap` holds for a key. Creates the array if the key is new. */
export const addToGroup = <K, A>(
  groups: { get(key: K): Array<A> | undefined; set(key: K, group: Array<A>): void },
  key: K,
  item: NoInfer<A>
): void => {
  const group = groups.get(key)
  if (group === undefined) groups.set(key, [item])
  else group.push(item)
}
