/** Bytes as text that a person can read and type, and back without a loss: what is not visible text is spelt `\xNN`. */

const encoder = new TextEncoder();
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** One well-formed character of UTF-8 in a string with one byte per code unit, or else any byte. */
const CHARACTER = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;
/** Control characters, marks that turn the direction of text, and a backslash that would be read as an escape. */
const INVISIBLE = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}\u200b\ufeff]|\\(?=x[0-9a-f]{2})/giu;
/** Characters without a shape, and every space but a single ordinary one inside a path segment. */
const BLANK = /[\p{Default_Ignorable_Code_Point}\p{Cf}\u2800]|[^\P{Zs} ]|(?<=^|[ /]) | (?=$|[ /])/gu;
const WORD = /[\p{L}\p{M}]+/gu;
/** Without the Greek letters that resemble no Latin one, such as those of units. */
const LIKE_LATIN = /(?![δθλμξπφψΓΔΘΛΞΠΣΦΨΩ])[\p{Script=Cyrillic}\p{Script=Greek}]/gu;
const ESCAPE = /\\x([0-9a-f]{2})/i;
/** A key may have a megabyte. */
const MAX_NAME_BYTES = 300;

/** Null if the bytes are not UTF-8. */
export function textOf(bytes: Uint8Array): string | null {
  try {
    return strict.decode(bytes);
  } catch {
    return null;
  }
}

/** Null unless the bytes are text with no control characters but tabs and line ends. */
export function plainTextOf(bytes: Uint8Array): string | null {
  const text = textOf(bytes);
  return text === null || /[^\P{Cc}\r\n\t]|\r(?!\n)/u.test(text) ? null : text;
}

/** Names that would look alike are escaped too; `keepLines` is for values, which keep their layout instead. */
export function escapeBytes(bytes: Uint8Array, { keepLines = false } = {}): string {
  const visible = (text: string): string => {
    const printable = text.replace(INVISIBLE, (found) => (keepLines && found === '\n' ? found : escapedText(found)));
    return keepLines ? printable : printable.replace(WORD, unambiguous).replace(BLANK, escapedText);
  };
  const whole = textOf(bytes);
  if (whole !== null) return visible(whole);
  const units = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
  let [spelt, start] = ['', 0];
  for (const { 0: found, index } of units.matchAll(CHARACTER)) {
    const character = bytes.subarray(index, index + found.length);
    if (found.length > 1 && textOf(character) !== null) continue;
    spelt += visible(strict.decode(bytes.subarray(start, index))) + escaped(character);
    start = index + found.length;
  }
  return spelt + visible(strict.decode(bytes.subarray(start)));
}

/** For a row of a list. */
export function shortName(name: Uint8Array): string {
  return escapeBytes(name.subarray(0, MAX_NAME_BYTES)) + (name.length > MAX_NAME_BYTES ? '…' : '');
}

export function hasEscapes(text: string): boolean {
  return ESCAPE.test(text);
}

export function unescapeBytes(text: string): Uint8Array {
  const parts = text
    .split(ESCAPE)
    .map((part, at) => (at % 2 === 0 ? encoder.encode(part) : [Number.parseInt(part, 16)]));
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let length = 0;
  for (const part of parts) {
    bytes.set(part, length);
    length += part.length;
  }
  return bytes;
}

export function hexOf(bytes: Uint8Array): string[] {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0'));
}

/** Throws an error that says what is wrong. */
export function fromHex(text: string): Uint8Array {
  const digits = text.replace(/\s/g, '');
  const wrong = /[^0-9a-f]/iu.exec(digits);
  if (wrong !== null) throw new Error(`“${wrong[0]}” is not a hexadecimal digit.`);
  if (digits.length % 2 === 1) throw new Error('The last byte has only one of its two digits.');
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
}

/** Escapes decomposed accents, and Cyrillic or Greek letters in a Latin word. */
function unambiguous(word: string): string {
  if (word !== word.normalize()) return word.replace(/\P{ASCII}/gu, escapedText);
  return /[a-z]/i.test(word) ? word.replace(LIKE_LATIN, escapedText) : word;
}

function escapedText(text: string): string {
  return escaped(encoder.encode(text));
}

function escaped(bytes: Uint8Array): string {
  return `\\x${hexOf(bytes).join('\\x')}`;
}
