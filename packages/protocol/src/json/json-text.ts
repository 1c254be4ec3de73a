// Parses JSON text without losing digits: an integer that a number cannot hold becomes a string of its digits, which
// the codec accepts for any 64-bit field.
import { ProtocolError } from '../protocol-error.js';
import { MAX_NESTING } from '../wire/wire-reader.js';

// A cheap test that may report too much: a hit inside a string only means that the slower way is used.
const MAYBE_LONG = /[^"\d]\d{16}/;
// Matches whole strings and whole numbers, so that digits within them do not match. Used only on valid JSON, so it
// takes linear time.
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?/g;
const LONG = /^-?\d{16,}$/;
/** The brackets of the outermost message, of those nested in it, and of a list in the innermost. */
const MAX_DEPTH = MAX_NESTING + 2;

/**
 * A byte-order mark is skipped.
 * @throws ProtocolError `bad-json`, `too-deep`
 */
export function parseJsonText(marked: string): unknown {
  const text = marked.startsWith('\ufeff') ? marked.slice(1) : marked;
  if (text.length > MAX_DEPTH) refuseDeep(text);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new ProtocolError('bad-json', `the text is not JSON: ${(cause as Error).message}`, { cause });
  }
  if (!MAYBE_LONG.test(text)) return value;
  return JSON.parse(text.replace(STRING_OR_NUMBER, (found) => (LONG.test(found) ? `"${found}"` : found)));
}

/** Before parsing, which takes a second and 40 times the memory for some megabytes of brackets. */
function refuseDeep(text: string): void {
  let depth = 0;
  for (let at = 0; at < text.length; at += 1) {
    const mark = text[at];
    if (mark === '"') at = endOfString(text, at);
    else if (mark === '}' || mark === ']') depth -= 1;
    else if (mark === '{' || mark === '[') depth += 1;
    if (depth > MAX_DEPTH) throw new ProtocolError('too-deep', `messages are nested deeper than ${MAX_NESTING}`);
  }
}

/** The position of the closing quote, or the end of the text. */
function endOfString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end >= 0; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text[end - backslashes - 1] === '\\') backslashes += 1;
    if (backslashes % 2 === 0) return end;
  }
  return text.length;
}
