/**
 * The paths of `initial` are the fields of its objects, at any depth. Items of arrays, maps and sets have none. A cluster
 * records the paths of each version, so that a later release can be compared with them.
 */

import { pathStep } from './walk.js';

export type Fields = Record<string, unknown>;
export type Path = readonly string[];
/** The fields of one object. `inner` is null unless the field holds an object. Part of the stored format. */
export type PathTree = readonly (readonly [key: string, inner: PathTree | null])[];

/** An instance of a class counts, since it is a plain object on a member that has restarted. */
export function isRecord(value: unknown): value is Fields {
  return Object.prototype.toString.call(value) === '[object Object]';
}

export function pathsOf(record: object): PathTree {
  return Object.entries(record).map(([key, value]) => [key, isRecord(value) ? pathsOf(value) : null]);
}

/** The shortest paths that `initial` has and `recorded` lacks. */
export function newPaths(initial: Fields, recorded: PathTree | null, path: Path = []): Path[] {
  const known = new Map(recorded);
  return Object.entries(initial).flatMap(([key, value]) => {
    if (!known.has(key)) return [[...path, key]];
    return isRecord(value) ? newPaths(value, known.get(key) ?? null, [...path, key]) : [];
  });
}

/** The shortest paths that `initial` has, and that neither `recorded` nor `migrated` has. */
export function missingPaths(initial: Fields, recorded: PathTree | null, migrated: unknown, path: Path = []): Path[] {
  // Commands have removed this object, so nothing can be created in it.
  if (recorded !== null && !isRecord(migrated)) return [];
  const known = new Map(recorded);
  return Object.entries(initial).flatMap(([key, value]) => {
    const present = isRecord(migrated) && Object.hasOwn(migrated, key) ? migrated[key] : undefined;
    if (!known.has(key) && present === undefined) return value === undefined ? [] : [[...path, key]];
    return isRecord(value) ? missingPaths(value, known.get(key) ?? null, present, [...path, key]) : [];
  });
}

export function describePath(path: Path): string {
  return `state${path.map((key) => pathStep(key)).join('')}`;
}
