/** The bytes of typed commands: JSON if that restores them exactly, and otherwise a structured clone. */

import { DefaultDeserializer } from 'node:v8';
import { invalidArgument } from '../../runtime/errors.js';
import { hasDepthWithin, MAX_DEPTH } from '../clone-depth.js';
import { encodeClone } from '../clone-format.js';
import { copyView, fitsJson } from '../values.js';
import { findFlaw, type Loss } from './plain-data.js';
import { Walk } from './walk.js';

const CLONE_START = 0xff;
const UTF8 = new TextDecoder();

/** An input may lose its methods: every member gets the same fields. Throws `invalid-argument`. */
export function encodeCommand(name: string, input: unknown): Uint8Array {
  const command = input === undefined ? [name] : [name, input];
  if (input === undefined || fitsJson(input)) return Buffer.from(JSON.stringify(command));
  return encodeValue('input', input, ['everything', 'content'], command);
}

export function decodeCommand(data: Uint8Array): [name: string, input: never] {
  return data[0] === CLONE_START ? decodeValue(data) : JSON.parse(UTF8.decode(data));
}

/** Encodes `whole`, which contains `value`. Throws `invalid-argument` if the value would have one of the `refused` losses. */
export function encodeValue(name: string, value: unknown, refused: readonly Loss[], whole = value): Uint8Array {
  let problem: string;
  try {
    const flaw = findFlaw(value, name, refused);
    if (flaw === null && hasDepthWithin(value, MAX_DEPTH)) return encodeClone(whole);
    problem = flaw?.text ?? `it has more than ${MAX_DEPTH} levels of objects`;
  } catch (error) {
    problem = (error as Error).message;
  }
  const classes = refused.includes('methods') ? ', without instances of your own classes' : '';
  throw invalidArgument(name, `must be plain data${classes}: ${problem}`);
}

/** The result shares no memory with `bytes`. */
export function decodeValue<Value>(bytes: Uint8Array): Value {
  const deserializer = new CopyingDeserializer(bytes);
  deserializer.readHeader();
  return inOwnRealm(deserializer.readValue());
}

/** Jest gives tests their own built-in classes, but Node creates instances of the original ones. Changes a new clone in place. */
export function inOwnRealm<Value>(clone: Value): Value {
  if (clone instanceof Object) return clone;
  const adopt = (value: unknown): string => {
    const isForeign = Object(value) === value && !(value instanceof Object);
    const own = isForeign && Reflect.get(globalThis, Object.getPrototypeOf(value).constructor.name);
    if (own) Object.setPrototypeOf(value, own.prototype);
    return '';
  };
  new Walk(clone, '', { begin: adopt }).advance(Number.POSITIVE_INFINITY);
  return clone;
}

/** Node documents this method for subclasses, but its types lack it. */
const Deserializer = DefaultDeserializer as unknown as new (
  bytes: Uint8Array,
) => DefaultDeserializer & { _readHostObject(): ArrayBufferView };

/** Node returns views of its input, so a state that keeps a few bytes would keep the whole command. */
class CopyingDeserializer extends Deserializer {
  override _readHostObject(): ArrayBufferView {
    return copyView(super._readHostObject());
  }
}
