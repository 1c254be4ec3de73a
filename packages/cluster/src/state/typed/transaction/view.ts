/** What all views of a transaction share. */

import type { Finding } from '../plain-data.js';
import type { Keyed } from './key-order.js';

/** A view has its stored object under this key. */
export const STORED = Symbol('the stored object of a view');

/** What a view needs of its transaction. */
export interface Recorder {
  /** Returns the same object for the same stored one, so that `===` works in a command. */
  toVisible(stored: unknown): unknown;
  /** Returns the form in which the state keeps a value. */
  toStored(visible: unknown): unknown;
  /** Returns the stored form for a look-up, which stores nothing. */
  toKey(visible: unknown): unknown;
  /** Throws if the command has returned. */
  beforeChange(undo: () => unknown): void;
  /** `undo` must add the key again. The transaction restores its position. */
  beforeDelete(collection: Keyed, undo: () => unknown): void;
  /** Makes the commit fail. */
  refuse(stored: unknown, finding: Finding): void;
  /** Returns a deep copy without views. */
  copy<Value>(visible: Value): Value;
}

/** Undefined if the object is not a view. */
export function storedBehind(object: object): object | undefined {
  return (object as { readonly [STORED]?: object })[STORED];
}
