/** Tries a migration on a copy of the state. A faulty one then stops the first machine of a deploy, not all at its end. */

import { types } from 'node:util';
import { invalidArgument } from '../../runtime/errors.js';
import { Walk } from './walk.js';

export interface Migration<Data> {
  /** Returns a new copy of the state at each call. */
  readonly copy: () => Data;
  /** Runs all steps that are due. */
  readonly migrate: (data: Data) => void;
  /** The initial state of the new code. */
  readonly initial: object;
}

export interface Trial<Data> {
  readonly result: Data;
  /** Those of the watched fields that the migration has read or written. */
  readonly usedFields: ReadonlySet<string>;
}

interface Place {
  readonly path: string;
  readonly parent: object;
  readonly key: unknown;
}

/** Throws `invalid-argument` if the migration throws, or makes a NaN. `watched` are top-level fields. */
export function tryMigration<Data extends object>(migration: Migration<Data>, watched: Iterable<string>): Trial<Data> {
  const result = migration.copy();
  const used = watchFields(result, watched);
  migration.migrate(result);
  const usedFields = new Set(used);
  const path = findNewNaN(migration, result);
  if (path === undefined) return { result, usedFields };
  throw invalidArgument(
    'migrate',
    `it would make ${path} NaN, so nothing was changed. If a step reads a field that an older state lacks, give that field a default. Start code with a corrected migrate`,
  );
}

function watchFields(data: object, names: Iterable<string>): ReadonlySet<string> {
  const used = new Set<string>();
  for (const name of names) {
    if (!Object.hasOwn(data, name)) continue;
    let value: unknown = Reflect.get(data, name);
    Object.defineProperty(data, name, {
      get() {
        used.add(name);
        return value;
      },
      set(next) {
        used.add(name);
        value = next;
      },
    });
  }
  return used;
}

/**
 * A migration may move or copy a NaN of the app's own. So a NaN is new only if a second trial makes it too, on a copy
 * without any. A field that is NaN in `initial` is meant to be.
 */
function findNewNaN<Data extends object>(
  { copy, migrate, initial }: Migration<Data>,
  result: Data,
): string | undefined {
  const intended = new Set(placesOfNaN(initial).map(({ key }) => key));
  const paths = new Set(placesOfNaN(result).flatMap(({ path, key }) => (intended.has(key) ? [] : path)));
  if (paths.size === 0) return undefined;
  const clean = copy();
  for (const { parent, key } of placesOfNaN(clean)) {
    if (types.isMap(parent)) parent.set(key, 1);
    else Reflect.set(parent, key as string, 1);
  }
  try {
    migrate(clean);
  } catch {
    // The real data made it throw nothing, so this trial shows nothing.
    return undefined;
  }
  return placesOfNaN(clean).find(({ path }) => paths.has(path))?.path;
}

/** Leaves out a set's member and a map's key, which cannot be replaced. */
function placesOfNaN(data: object): Place[] {
  const places: Place[] = [];
  const walk: Walk = new Walk(data, 'state', {
    begin(value, parent, key) {
      if (Number.isNaN(value) && typeof key !== 'symbol' && !types.isSet(parent))
        places.push({ path: walk.path, parent: parent as object, key });
      return '';
    },
  });
  walk.advance(Number.POSITIVE_INFINITY);
  return places;
}
