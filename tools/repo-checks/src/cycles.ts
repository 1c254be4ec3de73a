// Finds cycles in a graph of imports. Imports of types count too: a cycle leaves a reader no file to begin with.

/** Returns a path for each import that closes a cycle; it ends where it begins. */
export function findCycles(imports: ReadonlyMap<string, readonly string[]>): string[][] {
  const cycles: string[][] = [];
  const seen = new Set<string>();
  const visit = (name: string, path: readonly string[]): void => {
    if (path.includes(name)) cycles.push([...path.slice(path.indexOf(name)), name]);
    if (seen.has(name)) return;
    seen.add(name);
    for (const target of imports.get(name) ?? []) visit(target, [...path, name]);
  };
  for (const name of imports.keys()) visit(name, []);
  return cycles;
}
