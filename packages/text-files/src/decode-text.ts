/** Decodes text as editors, spreadsheets and shells save it, with any line ends. Binary content is refused. */
import { decodeBytes, intactLinesOf, StreamDecoder } from './decode-bytes.js';
import { TextFileError } from './text-file-error.js';

/**
 * The text without its byte-order mark, with `\n` at the end of each line. Throws a TextFileError with code `encoding`.
 */
export function decodeText(bytes: Uint8Array): string {
  return checked(decodeBytes(bytes), bytes, 1).replace(/\r\n?/g, '\n');
}

/** The same for input that arrives in pieces. Yields each line as soon as it is complete, without its end. */
export async function* decodeLines(chunks: AsyncIterable<Uint8Array | string>): AsyncGenerator<string, void, void> {
  const decoder = new StreamDecoder();
  let line = 1;
  let rest = '';
  // `rest` ends with `\r`
  let mayEnd = false;
  for await (const chunk of chunks) {
    const bytes = Buffer.from(chunk as Uint8Array);
    const text = checked(decoder.push(bytes), bytes, line);
    // A long line is not searched again for each of its pieces.
    const lines = mayEnd || /[\r\n]/.test(text) ? splitLines(rest + text) : [rest + text];
    mayEnd = text === '' ? mayEnd : text.endsWith('\r');
    rest = lines.pop() as string;
    line += lines.length;
    yield* lines;
  }
  const lines = splitLines(rest + checked(decoder.end(), Buffer.alloc(0), line), true);
  if (lines.at(-1) === '') lines.pop();
  yield* lines;
}

/** The last line is incomplete. A `\r` at the end may be the first half of a line end. */
function splitLines(text: string, complete = false): string[] {
  return text.split(complete ? /\r\n?|\n/ : /\r\n|\n|\r(?!$)/);
}

/** `text` was decoded from `bytes`, which begin in `firstLine`. */
function checked(text: string | null, bytes: Uint8Array, firstLine: number): string {
  if (text === null) {
    const line = firstLine + intactLinesOf(bytes);
    throw new TextFileError('encoding', `line ${line} is not UTF-8; save the text as UTF-8`);
  }
  if (text.includes('\0')) {
    throw new TextFileError('encoding', 'this is binary, or UTF-16 without a byte-order mark; save the text as UTF-8');
  }
  return text;
}
