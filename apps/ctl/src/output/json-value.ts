// Messages as etcdctl's JSON. Its numbers are exact 64-bit integers, which `JSON.stringify` cannot write, so this has a
// writer of its own.
import type { MessageType } from '@understudy/protocol';

export type JsonValue =
  string | number | bigint | boolean | null | Iterable<JsonValue> | { readonly [name: string]: JsonValue };

export function stringify(value: JsonValue): string {
  if (typeof value === 'bigint') return value.toString();
  if (typeof value === 'string') return quote(value);
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  if (isList(value)) return `[${Array.from(value, stringify).join(',')}]`;
  const fields = Object.entries(value).map(([name, field]) => `${quote(name)}:${stringify(field)}`);
  return `{${fields.join(',')}}`;
}

/** The text of `stringify` in pieces, with each list item by item. */
export function* jsonPieces(value: JsonValue): Generator<string> {
  if (typeof value !== 'object' || value === null || !hasList(value)) yield stringify(value);
  else if (isList(value)) {
    yield '[';
    yield* itemPieces(value);
    yield ']';
  } else {
    let before = '{';
    for (const [name, field] of Object.entries(value)) {
      yield `${before}${quote(name)}:`;
      yield* jsonPieces(field);
      before = ',';
    }
    yield '}';
  }
}

/** The items of a list, without its brackets. */
export function* itemPieces(items: Iterable<JsonValue>): Generator<string> {
  let isFirst = true;
  for (const item of items) {
    if (!isFirst) yield ',';
    yield* jsonPieces(item);
    isFirst = false;
  }
}

/** A list whose items are converted only when they are written. */
export function listOf<T>(items: readonly T[], convert: (item: T) => JsonValue): Iterable<JsonValue> {
  return { [Symbol.iterator]: () => items.values().map(convert) };
}

// Go's encoder also escapes characters that have a meaning in HTML.
function quote(text: string): string {
  return JSON.stringify(text).replace(/[<>&\u2028\u2029]/g, (char) => {
    return `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}

export function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');
}

interface MessageShape {
  /** An optional field also appears under its own name. */
  readonly withPlainNames?: boolean;
  /** Whether the field of this name appears if it is 0 or false. Default: none does. */
  readonly keepsZero?: (name: string) => boolean;
}

/** A message under the names of its .proto; empty fields are left out, a oneof is an object named after it. */
export function messageValue<T extends object>(
  type: MessageType<T>,
  message: T,
  shape: MessageShape = {},
): { [name: string]: JsonValue } {
  const values = message as Readonly<Record<string, unknown>>;
  const out: { [name: string]: JsonValue } = {};
  for (const field of type.fields) {
    const given = values[field.localName];
    if (isZero(given) ? shape.keepsZero?.(field.name) !== true : isEmpty(given)) continue;
    const nested = field.messageType?.();
    // A header has 0 for what its sender does not know.
    const inner = field.name === 'header' ? {} : shape;
    const one = (item: unknown): JsonValue =>
      nested === undefined ? scalar(item) : messageValue(nested, item as object, inner);
    const value = Array.isArray(given) ? listOf(given, one) : one(given);
    // The schema models `optional` as a oneof of one field. Scripts rely on that shape only for scalars.
    const isOptionalMessage = nested !== undefined && field.oneof === `_${field.name}`;
    if (field.oneof === undefined || isOptionalMessage) out[field.name] = value;
    else out[capitalized(field.oneof)] = { [camelCase(field.name)]: value };
    if (shape.withPlainNames) out[field.name] = value;
  }
  return out;
}

function isZero(value: unknown): boolean {
  return value === false || value === 0 || value === 0n;
}

function isEmpty(value: unknown): boolean {
  if (value === undefined || value === '') return true;
  return (Array.isArray(value) || value instanceof Uint8Array) && value.length === 0;
}

function scalar(value: unknown): JsonValue {
  return value instanceof Uint8Array ? base64(value) : (value as JsonValue);
}

export function isList(value: object): value is Iterable<JsonValue> {
  return Symbol.iterator in value;
}

function hasList(value: JsonValue): boolean {
  return typeof value === 'object' && value !== null && (isList(value) || Object.values(value).some(hasList));
}

function capitalized(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

function camelCase(name: string): string {
  return name.split('_').map(capitalized).join('');
}
