/** Reads a file of settings for the server and for `ctl`, within limits: the path may point to an endless stream. */
import { readSmallTextFile } from '@understudy/text-files';
import { type Document, isMap, isNode, isScalar, LineCounter, parseAllDocuments, visit } from 'yaml';

/** A file with every flag and a comment on each has a tenth of this. */
const MAX_BYTES = 256 * 1024;
const MAX_ALIASES = 100;

export interface YamlFile {
  /** Every scalar is text as it was typed, or null. */
  readonly content: unknown;
  /** The keys of the outermost map whose values have an anchor. */
  readonly anchored: ReadonlySet<string>;
  /** The file has not even a comment. */
  readonly isBlank?: boolean;
}

/** Throws what `refuse` returns. The error is the caller's, so that `ctl` loads none of the server's code for this. */
export function readYaml(file: string, refuse: (detail: string) => Error): YamlFile {
  let text: string;
  try {
    text = readSmallTextFile(file, MAX_BYTES);
  } catch (error) {
    throw refuse((error as Error).message);
  }
  try {
    return parse(text);
  } catch (error) {
    const why = error instanceof RangeError ? 'it is nested too deeply' : (error as Error).message.split('\n')[0];
    throw refuse(`${file} is not YAML: ${why?.slice(0, 200)}`);
  }
}

function parse(text: string): YamlFile {
  const lineCounter = new LineCounter();
  const errorAt = (offset: number, why: string): Error => new Error(`line ${lineCounter.linePos(offset).line}: ${why}`);
  // The library's check of keys, and its excerpts for errors, take time that grows with the square of the file.
  const quick = { uniqueKeys: false, prettyErrors: false, lineCounter };
  const all = parseAllDocuments(text, { schema: 'failsafe', customTags: ['null'], merge: true, ...quick });
  const [error] = all.flatMap(({ errors }) => errors);
  if (error !== undefined) throw errorAt(error.pos[0], error.message);
  const [document, second] = all.filter(({ contents }) => !(isScalar(contents) && contents.value === null));
  if (second !== undefined) throw errorAt(second.range[0], 'a second document begins; the file must have one');
  if (document === undefined) return { content: null, anchored: new Set(), isBlank: text.trim() === '' };
  refuseDuplicateKeys(document, errorAt);
  const pairs = isMap(document.contents) ? document.contents.items : [];
  return {
    content: document.toJS({ maxAliasCount: MAX_ALIASES }),
    anchored: new Set(pairs.flatMap(({ key, value }) => (isNode(value) && value.anchor ? [String(key)] : []))),
  };
}

function refuseDuplicateKeys(document: Document, errorAt: (offset: number, why: string) => Error): void {
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const key of items.map((pair) => pair.key).filter(isScalar)) {
        if (seen.has(key.value)) throw errorAt(key.range?.[0] ?? 0, `"${String(key.value)}" is given twice`);
        seen.add(key.value);
      }
    },
  });
}
