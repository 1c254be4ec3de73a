/** The tables that an open LevelDB uses, from its property `leveldb.sstables`. The manifest may have gigabytes. */

export interface TableFile {
  readonly number: number;
  readonly size: number;
}

/** The tables of one run follow each other in key order. Different runs may overlap. */
export type TableRuns = readonly (readonly TableFile[])[];

/** The keys in the text are escaped, so they contain no line break. */
const LEVEL_LINE = /^--- level \d+ ---$/m;
const TABLE_LINE = /^ (\d+):(\d+)\[/gm;

/** Each table of level 0 is a run of its own, and so is each deeper level. */
export function parseTableList(text: string): TableRuns {
  const [newest = [], ...deeper] = text
    .split(LEVEL_LINE)
    .slice(1)
    .map((level) =>
      [...level.matchAll(TABLE_LINE)].map(([, number, size]) => ({ number: Number(number), size: Number(size) })),
    );
  return [...newest.map((table) => [table]), ...deeper];
}

/** The name of one of LevelDB's files, without its ending. */
export function numberOf(file: number): string {
  return String(file).padStart(6, '0');
}
