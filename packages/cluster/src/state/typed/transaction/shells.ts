/**
 * The state keeps a copy of each new object, so it shares nothing with the app's constants, and a restart changes nothing
 * in it. The copy begins as an empty shell, since the command may go on changing the object after it has stored it.
 */

import { types } from 'node:util';
import { copyView, setField } from '../../values.js';
import { inOwnRealm } from '../encoding.js';
import { examine, GETTER, isHarmful } from '../plain-data.js';
import { bytesOf, isScalar } from '../walk.js';
import type { Recorder } from './view.js';

export function shellOf(object: object): object {
  if (Object.getPrototypeOf(object) === Object.prototype) return {};
  if (Array.isArray(object)) return [];
  if (types.isMap(object)) return new Map();
  if (types.isSet(object)) return new Set();
  if (types.isDate(object)) return new Date(0);
  if (ArrayBuffer.isView(object)) return copyView(object);
  if (!isScalar(object) && !types.isAnyArrayBuffer(object)) return {};
  const finding = examine(object);
  return finding !== null && isHarmful(finding) ? {} : inOwnRealm(structuredClone(object));
}

/** `object` is plain data. The new objects in it get shells of their own. */
export function fillShell(shell: object, object: object, recorder: Recorder): void {
  if (Object.getPrototypeOf(shell) === Object.prototype || Array.isArray(shell)) {
    for (const key of Object.keys(object)) {
      const field = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
      const value = field.get === undefined ? recorder.toStored(field.value) : {};
      if (field.get !== undefined) recorder.refuse(value, GETTER);
      setField(shell, key, value);
    }
    if (Array.isArray(shell)) shell.length = (object as unknown[]).length;
  } else if (types.isMap(shell)) {
    for (const [key, value] of object as Map<unknown, unknown>)
      shell.set(recorder.toStored(key), recorder.toStored(value));
  } else if (types.isSet(shell)) {
    for (const item of object as Set<unknown>) shell.add(recorder.toStored(item));
  } else if (types.isDate(shell)) shell.setTime((object as Date).getTime());
  else bytesOf(shell)?.set(bytesOf(object) as Uint8Array);
}
