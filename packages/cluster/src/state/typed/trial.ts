/** Tries a migration on a copy of the state. A faulty one then stops the first machine of a deploy, not all at its end. */

import { types } from 'node:util';
import { invalidArgument } from '../../runtime/errors.js';
import { Walk } from './walk.js';

interface Trial<Data> {
  /** Returns a new copy of the state at each call. */
  readonly copy: () => Data;
  /** Runs all steps that are due. */
  readonly migrate: (data: Data) => void;
  /** The initial state of the new code. */
  readonly initial: object;
}

interface Place {
  readonly path: string;
  readonly parent: object;
  readonly key: unknown;
}

/** Returns the migrated copy. Throws `invalid-argument` if the migration throws, or makes a NaN. */
export function tryMigration<Data extends object>(trial: Trial<Data>): Data {
  const result = trial.copy();
  trial.migrate(result);
  const path = findNewNaN(trial, result);
  if (path === undefined) return result;
  throw invalidArgument(
    'migrate',
    `it would make ${path} NaN, so nothing was changed. If a step reads a field that an older state lacks, give that field a default. Start code with a corrected migrate`,
  );
}

/**
 * A migration may move or copy a NaN of the app's own. So a NaN is new only if a second trial makes it too, on a copy
 * without any. A field that is NaN in `initial` is meant to be.
 */
function findNewNaN<Data extends object>({ copy, migrate, initial }: Trial<Data>, result: Data): string | undefined {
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
