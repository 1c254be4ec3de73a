/**
 * The view of a large typed array, such as a bitmap. Saving all of it would cost more than a command that uses a few items.
 * But built-in functions take no proxy for bytes. So any other use ends the attempt, and the command runs again on the real array.
 */

import { saveLeaf } from './leaves.js';
import { type Recorder, STORED } from './view.js';

/** A shorter array is saved as a whole. */
export const MIN_VIEWED_BYTES = 64 * 1024;
/** Saving so many bytes takes about as long as one access through the view. */
const BYTES_PER_ACCESS = 256;
const INDEX = /^\d+$/;
/** These methods of a `Buffer` only use its items. */
const NUMBER_METHOD = /^(read|write)(Big)?(U?Int|Uint|Float|Double)/;

/** `giveUp` must throw. */
export function bytesView(recorder: Recorder, stored: Uint8Array, giveUp: () => never): object {
  let accessesLeft = stored.byteLength / BYTES_PER_ACCESS;
  const isItem = (key: string | symbol): boolean => typeof key === 'string' && INDEX.test(key) && accessesLeft-- > 0;
  const subarray = (start?: number, end?: number): Uint8Array => {
    const part = stored.subarray(start, end);
    recorder.beforeChange(saveLeaf(part));
    return part;
  };
  const set = (source: ArrayLike<number>, offset = 0): void => {
    subarray(offset, offset + source.length);
    stored.set(source, offset);
  };
  return new Proxy(stored, {
    get(_stored, key) {
      if (key === STORED) return stored;
      if (key === 'subarray') return subarray;
      if (key === 'set') return set;
      const isPlain = isItem(key) || key === 'length' || key === 'byteLength' || NUMBER_METHOD.test(String(key));
      return isPlain ? Reflect.get(stored, key) : giveUp();
    },
    set(_stored, key, value) {
      if (!isItem(key)) giveUp();
      subarray(Number(key), Number(key) + 1);
      return Reflect.set(stored, key, value);
    },
    has: giveUp,
    ownKeys: giveUp,
    getOwnPropertyDescriptor: giveUp,
    defineProperty: giveUp,
    deleteProperty: giveUp,
    getPrototypeOf: giveUp,
    setPrototypeOf: giveUp,
    preventExtensions: giveUp,
  });
}
