// Bytes and ids as text: as `\x61` escapes, quoted as Go's %q does, and ids in hexadecimal.

const BACKSLASH = 0x5c;
const QUOTE = 0x22;
const HEX_DIGITS = Buffer.from('0123456789abcdef');
/** The letter after the backslash, by the number of digits. */
const ESCAPE_LETTERS = { 2: 0x78, 4: 0x75, 8: 0x55 } as const;
/** No byte becomes more text than `\x61`. */
const MAX_GROWTH = 4;

/** `\x61\x62`, etcdctl's `--hex`. */
export function hexEscaped(bytes: Uint8Array): string {
  const text = Buffer.allocUnsafe(MAX_GROWTH * bytes.length);
  for (let at = 0; at < bytes.length; at++) writeEscape(text, MAX_GROWTH * at, bytes[at] as number, 2);
  return text.toString('latin1');
}

/** A member or cluster id: sixteen hexadecimal digits, as in all of Understudy's output. */
export function hexId(id: number | bigint): string {
  return id.toString(16).padStart(16, '0');
}

/** A lease id: sixteen hexadecimal digits, two's complement. */
export function leaseHex(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16).padStart(16, '0');
}

/** For each ASCII character, the one that stands for it after a backslash; 0 if there is none. */
const NAMED = Uint8Array.from({ length: 0x80 }, (_, code) => {
  return 'abfnrtv"\\'.charCodeAt('\x07\b\f\n\r\t\v"\\'.indexOf(String.fromCharCode(code))) || 0;
});

/** A double-quoted literal of the bytes as UTF-8; invalid and unprintable characters are escaped. */
export function quoted(bytes: Uint8Array): string {
  const text = Buffer.allocUnsafe(MAX_GROWTH * bytes.length + 2);
  let end = 0;
  text[end++] = QUOTE;
  for (let at = 0; at < bytes.length;) {
    const byte = bytes[at] as number;
    const code = byte < 0x80 ? -1 : codePointAt(bytes, at);
    if (code >= 0) {
      const next = at + encodedLength(code);
      if (isPrintable(code)) while (at < next) text[end++] = bytes[at++] as number;
      else end = writeEscape(text, end, code, code > 0xffff ? 8 : 4);
      at = next;
      continue;
    }
    at++;
    if (byte < 0x80 && NAMED[byte] !== 0) {
      text[end++] = BACKSLASH;
      text[end++] = NAMED[byte] as number;
    } else if (byte >= 0x20 && byte < 0x7f) text[end++] = byte;
    else end = writeEscape(text, end, byte, 2);
  }
  text[end++] = QUOTE;
  return text.toString('utf8', 0, end);
}

/** Writes `\x61`, `\u0061` or `\U00000061`, and returns the position after it. */
function writeEscape(text: Uint8Array, from: number, code: number, digits: 2 | 4 | 8): number {
  let at = from;
  text[at++] = BACKSLASH;
  text[at++] = ESCAPE_LETTERS[digits];
  for (let shift = 4 * digits - 4; shift >= 0; shift -= 4) text[at++] = HEX_DIGITS[(code >> shift) & 0xf] as number;
  return at;
}

/** The character of the UTF-8 sequence of several bytes that starts here; -1 if there is no valid one. */
function codePointAt(bytes: Uint8Array, at: number): number {
  const first = bytes[at] as number;
  if (first < 0xc0 || first >= 0xf8) return -1;
  const length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (at + length > bytes.length) return -1;
  let code = first & (0x7f >> length);
  for (let next = at + 1; next < at + length; next++) {
    const byte = bytes[next] as number;
    if ((byte & 0xc0) !== 0x80) return -1;
    code = (code << 6) | (byte & 0x3f);
  }
  const isSurrogate = code >= 0xd800 && code <= 0xdfff;
  return encodedLength(code) === length && !isSurrogate && code < CODE_POINTS ? code : -1;
}

function encodedLength(code: number): number {
  return code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
}

const CODE_POINTS = 0x110000;
const PRINTABLE = /[\p{L}\p{M}\p{N}\p{P}\p{S}]/u;
/** For each character: 1 if it is printable, -1 if it is not, 0 if it was not seen yet. */
const printable = new Int8Array(CODE_POINTS);

function isPrintable(code: number): boolean {
  printable[code] ||= PRINTABLE.test(String.fromCodePoint(code)) ? 1 : -1;
  return printable[code] === 1;
}
