/** Leaves are the stored objects that a command gets without a view, since built-in functions accept only the real ones. */

import { types } from 'node:util';
import { examine, isHarmful } from '../plain-data.js';
import { bytesOf, isScalar } from '../walk.js';

export function isLeaf(stored: object): boolean {
  if (isScalar(stored) || ArrayBuffer.isView(stored) || types.isAnyArrayBuffer(stored)) return true;
  // The methods of a `URL` that was stored before cluster version 6 need its private fields.
  const finding = examine(stored);
  return finding !== null && isHarmful(finding) && finding.loss !== 'methods';
}

/** Returns a function that restores the present content, and says whether that had changed. */
export function saveLeaf(leaf: object): () => boolean {
  if (types.isDate(leaf)) {
    const time = leaf.getTime();
    return () => !Object.is(leaf.getTime(), leaf.setTime(time));
  }
  const bytes = bytesOf(leaf);
  if (bytes !== null) {
    const saved = Buffer.from(bytes);
    return () => {
      if (saved.equals(bytes)) return false;
      bytes.set(saved);
      return true;
    };
  }
  const fields: Record<string | symbol, PropertyDescriptor> = Object.getOwnPropertyDescriptors(leaf);
  return () => {
    const names = new Set([...Reflect.ownKeys(fields), ...Reflect.ownKeys(leaf)]);
    const changed = [...names].filter((key) => {
      return !Object.is(fields[key]?.value, Object.getOwnPropertyDescriptor(leaf, key)?.value);
    });
    for (const key of changed) {
      const field = fields[key];
      if (field === undefined) Reflect.deleteProperty(leaf, key);
      else Reflect.defineProperty(leaf, key, field);
    }
    return changed.length > 0;
  };
}
