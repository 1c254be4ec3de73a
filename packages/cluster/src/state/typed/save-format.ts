/**
 * The bytes of a typed state. They are a structured clone of one of these:
 *
 *   [texts, data, details]             until the cluster has recorded its paths; 0.2.0 reads and writes this
 *   [no texts, data, , 'tree']         afterwards
 *   [no texts, {}, , flat graph]       the same, for data that nests too deeply
 *
 * 0.2.0 gets past the later forms, and then refuses their checkpoint by its format.
 */

import { deserialize } from 'node:v8';
import { encodeClone, encodeDeepClone, TooDeepError } from '../clone-format.js';
import { inOwnRealm } from './encoding.js';
import { type FlatGraph, flatten, unflatten } from './flat-graph.js';
import type { SavedFields } from './legacy/known-fields.js';

export interface Save<Data> {
  readonly data: Data;
  /** Null once the cluster has recorded its paths. */
  readonly fields: SavedFields | null;
}

type Stored<Data> = [texts: SavedFields['texts'], data: Data, details?: Uint8Array, form?: 'tree' | FlatGraph];

/** Throws if the data cannot be written, or could not be read again. */
export function encodeSave({ data, fields }: Save<object>): Uint8Array {
  if (fields !== null) return encodeDeepClone([fields.texts, data, fields.details]);
  try {
    return encodeClone([new Map(), data, undefined, 'tree']);
  } catch (error) {
    if (error instanceof TooDeepError) return encodeClone([new Map(), {}, undefined, flatten(data)]);
    throw error;
  }
}

export function decodeSave<Data>(bytes: Uint8Array): Save<Data> {
  // Bytes in the data are views of the input, so that is copied.
  const [texts, data, details, form]: Stored<Data> = inOwnRealm(deserialize(Buffer.from(bytes)));
  if (form === undefined) return { data, fields: { texts, details } };
  return { data: form === 'tree' ? data : (unflatten(form) as Data), fields: null };
}
