/** The fewest removals and additions that turn some lines into others: Myers' greedy algorithm. Pure. */

/** One change after those of `previous`, and then as many equal lines as there are. */
interface Path {
  readonly previous: Path | undefined;
  /** The changed line with its sign; undefined at the start. */
  readonly change: string | undefined;
  /** The equal lines are `before[from..x)`, and end at `after[y]`. */
  readonly from: number;
  readonly x: number;
  readonly y: number;
}

/** All lines of both, each after `-`, `+` or a space. Undefined if that takes more than `maxChanges`. */
export function diffLines(
  before: readonly string[],
  after: readonly string[],
  maxChanges: number,
): string[] | undefined {
  const extend = (from: number, start: number, previous?: Path, change?: string): Path => {
    let [x, y] = [from, start];
    while (x < before.length && before[x] === after[y]) [x, y] = [x + 1, y + 1];
    return { previous, change, from, x, y };
  };
  // The paths that get furthest with one number of changes, by how many of those are removals.
  let paths = [extend(0, 0)];
  while (paths.length <= maxChanges + 1) {
    const end = paths.find(({ x, y }) => x === before.length && y === after.length);
    if (end !== undefined) return linesOf(end, before);
    paths = [...paths, undefined].map((adding, at) => {
      const removing = paths[at - 1];
      if (adding && (!removing || adding.x > removing.x))
        return extend(adding.x, adding.y + 1, adding, `+${after[adding.y]}`);
      const { x, y } = removing as Path;
      return extend(x + 1, y, removing, `-${before[x]}`);
    });
  }
  return undefined;
}

function linesOf(end: Path, before: readonly string[]): string[] {
  const parts: (string | string[])[] = [];
  for (let path: Path | undefined = end; path; path = path.previous) {
    parts.push(
      before.slice(path.from, path.x).map((line) => ` ${line}`),
      path.change ?? [],
    );
  }
  return parts.reverse().flat();
}
