/** The fields of a value as 0.2.0 records them, and the paths into it. */

import { types } from 'node:util';
import { type Fields, isRecord } from '../paths.js';

/** Stands for every record in an array, a map or a set. */
export const EACH = null;
type Key = string | typeof EACH;
export type Path = readonly Key[];

/** It is saved with the state. */
export interface Shape {
  inner?: Map<Key, Shape>;
  /** The canonical text of the initial value. A field without it is never removed. */
  text?: string | undefined;
  /** The entry that added the field; at the root, that of the last migration. */
  index?: number;
}

export function shapeOf(value: unknown): Shape {
  return commonShape([value]);
}

function commonShape(values: readonly unknown[]): Shape {
  if (values.every(isRecord)) {
    const names = Object.keys(values[0] as Fields).filter((key) => values.every((one) => Object.hasOwn(one, key)));
    return { inner: new Map(names.map((key) => [key, commonShape(values.map((one) => one[key]))])) };
  }
  const items = values.flatMap(itemsOf);
  return items.length > 0 && items.every(isRecord) ? { inner: new Map([[EACH, commonShape(items)]]) } : {};
}

function itemsOf(value: unknown): unknown[] {
  if (Array.isArray(value)) return value;
  return types.isMap(value) || types.isSet(value) ? [...value.values()] : [];
}

/** The shortest paths that `shape` has and `other` lacks. */
export function* pathsOnlyIn(shape: Shape, other: Shape, path: Path = []): Generator<Path> {
  for (const [key, inner] of shape.inner ?? []) {
    const match = other.inner?.get(key);
    if (match === undefined) yield [...path, key];
    else if (inner.inner !== undefined) yield* pathsOnlyIn(inner, match, [...path, key]);
  }
}

/** All paths below `path`, at which the tree has this `shape`. */
export function pathsBelow({ inner }: Shape, path: Path): Path[] {
  return [...(inner ?? [])].flatMap(([key, shape]) => [[...path, key], ...pathsBelow(shape, [...path, key])]);
}

export function shapeAt(root: Shape, path: Path): Shape | undefined {
  return path.reduce<Shape | undefined>((shape, key) => shape?.inner?.get(key), root);
}

/** Does nothing if the parent is missing. Undefined removes the field. */
export function setShape(root: Shape, path: Path, shape: Shape | undefined): void {
  const parent = shapeAt(root, path.slice(0, -1));
  if (parent === undefined) return;
  parent.inner ??= new Map();
  if (shape === undefined) parent.inner.delete(path.at(-1) as Key);
  else parent.inner.set(path.at(-1) as Key, shape);
}

export function valuesAt(root: unknown, path: Path): unknown[] {
  const step = (value: unknown, key: Key): unknown[] => {
    if (key === EACH) return itemsOf(value);
    return isRecord(value) && Object.hasOwn(value, key) ? [value[key]] : [];
  };
  return path.reduce((values, key) => values.flatMap((value) => step(value, key)), [root]);
}

/** Whether a parent of the field exists, and lacks it. */
export function isMissing(root: unknown, path: Path): boolean {
  const key = path.at(-1) as Key;
  return key !== EACH && valuesAt(root, path.slice(0, -1)).some((one) => isRecord(one) && !Object.hasOwn(one, key));
}

/** The parent must exist. */
export function setValue(root: object, path: Path, value: unknown): void {
  const field = { value, writable: true, enumerable: true, configurable: true };
  Object.defineProperty(writableParent(root, path), path.at(-1) as string, field);
}

export function deleteValue(root: object, path: Path): void {
  Reflect.deleteProperty(writableParent(root, path), path.at(-1) as string);
}

/** Returns the parent, or a copy if it is frozen. A restart unfreezes objects, and all members must behave alike. */
function writableParent(root: object, path: Path): object {
  const parentPath = path.slice(0, -1);
  const parent = valuesAt(root, parentPath)[0] as object;
  if (parent === root || Object.isExtensible(parent)) return parent;
  const copy = { ...parent };
  setValue(root, parentPath, copy);
  return copy;
}
