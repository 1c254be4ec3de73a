/**
 * Decodes text as editors, spreadsheets and shells save it: UTF-8 with or without a byte-order mark, UTF-16 with one,
 * any line ends. Anything else is refused, since wrongly decoded characters would become another password or name.
 */
import { TextDecoder } from 'node:util';
import { TextFileError } from './text-file-error.js';

const MARKS: readonly (readonly [encoding: string, ...bytes: number[]])[] = [
  ['utf-8', 0xef, 0xbb, 0xbf],
  ['utf-16le', 0xff, 0xfe],
  ['utf-16be', 0xfe, 0xff],
];
/** Length of the longest byte-order mark. */
const MARK_BYTES = 3;

/**
 * The text without its byte-order mark, with `\n` at the end of each line. Throws a TextFileError with code `encoding`.
 */
export function decodeText(bytes: Uint8Array): string {
  return new Decoding(bytes).add(bytes, true).replace(/\r\n?/g, '\n');
}

/** The same for input that arrives in pieces. Yields each line as soon as it is complete, without its end. */
export async function* decodeLines(chunks: AsyncIterable<Uint8Array | string>): AsyncGenerator<string, void, void> {
  let decoding: Decoding | null = null;
  let head = Buffer.alloc(0);
  let rest = '';
  // `rest` ends with `\r`
  let mayEnd = false;
  for await (const chunk of chunks) {
    head = Buffer.concat([head, Buffer.from(chunk as Uint8Array)]);
    // The encoding is known from the first bytes, or at the latest when a line ends.
    if (decoding === null && head.length < MARK_BYTES && !head.includes('\n')) continue;
    decoding ??= new Decoding(head);
    const text = decoding.add(head, false);
    head = Buffer.alloc(0);
    // A long line is not searched again for each of its pieces.
    const lines = mayEnd || /[\r\n]/.test(text) ? splitLines(rest + text) : [rest + text];
    mayEnd = text === '' ? mayEnd : text.endsWith('\r');
    rest = lines.pop() as string;
    yield* lines;
  }
  const lines = splitLines(`${rest}${(decoding ?? new Decoding(head)).add(head, true)}`, true);
  if (lines.at(-1) === '') lines.pop();
  yield* lines;
}

/** The last line is incomplete. A `\r` at the end may be the first half of a line end. */
function splitLines(text: string, complete = false): string[] {
  return text.split(complete ? /\r\n?|\n/ : /\r\n|\n|\r(?!$)/);
}

class Decoding {
  readonly #encoding: string;
  readonly #decoder: TextDecoder;
  #line = 1;

  constructor(begin: Uint8Array) {
    const marked = MARKS.find(([, ...mark]) => mark.every((byte, at) => begin[at] === byte));
    this.#encoding = marked?.[0] ?? 'utf-8';
    this.#decoder = new TextDecoder(this.#encoding, { fatal: true });
  }

  add(bytes: Uint8Array, last: boolean): string {
    let text: string;
    try {
      text = this.#decoder.decode(bytes, { stream: !last });
    } catch (cause) {
      const readable = new TextDecoder(this.#encoding).decode(bytes);
      const line = this.#line + linesIn(readable.slice(0, readable.indexOf('\ufffd')));
      throw new TextFileError('encoding', `line ${line} is not UTF-8; save the text as UTF-8`, { cause });
    }
    if (text.includes('\0')) {
      throw new TextFileError(
        'encoding',
        'this is binary, or UTF-16 without a byte-order mark; save the text as UTF-8',
      );
    }
    this.#line += linesIn(text);
    return text;
  }
}

function linesIn(text: string): number {
  return text.split('\n').length - 1;
}
