/** The option `migrate`: how its steps run, and whether a release may take over a state. */

import { types } from 'node:util';
import { ClusterError, invalidArgument } from '../../runtime/errors.js';
import type { Entry } from './entry-context.js';
import { describePath, isRecord, type Path } from './paths.js';
import { transact } from './transaction/transact.js';

export type Migrate<Data> = (state: Data, version: number) => unknown;

/** A state has the shape of version `from`, and is to get that of `to`. */
export interface Upgrade {
  readonly from: number;
  readonly to: number;
}

const MAX_NAMED_PATHS = 10;

/** Runs the steps on the object itself. Throws `invalid-argument`. */
export function runSteps<Data extends object>(migrate: Migrate<Data>, data: Data, { from, to }: Upgrade): void {
  for (let version = from + 1; version <= to; version++) {
    try {
      if (isCopyOf(data, refusePromise(migrate(data, version), 'migrate')))
        throw new TypeError('migrate must change the state in place, but returned a new one');
    } catch (cause) {
      throw migrationError(version, cause);
    }
  }
}

/** Runs each step as a transaction. Throws `invalid-argument`. */
export function transactSteps<Data extends object>(
  migrate: Migrate<Data>,
  data: Data,
  { from, to }: Upgrade,
  entry: Entry,
): void {
  for (let version = from + 1; version <= to; version++) {
    const step = { from: version - 1, to: version };
    const outcome = transact(data, { ...entry, id: `step ${version}` }, (state) => runSteps(migrate, state, step));
    if (!outcome.ok)
      throw outcome.error instanceof ClusterError ? outcome.error : migrationError(version, outcome.error);
  }
}

/** The message has no value of `initial`, since that may be a secret. `failure` is that of the migration's trial. */
export function newPathsError(paths: readonly Path[], { from, to }: Upgrade, failure?: Error): ClusterError {
  const version = Math.max(to, from + 1);
  const named = paths.slice(0, MAX_NAMED_PATHS).map(describePath);
  const more = paths.length > named.length ? ` and ${paths.length - named.length} more` : '';
  const lines = named.map((path) => `${path} ??= ...;`).join(' ');
  const remedy = to > from ? 'Add' : `Raise the option version to ${version}, and add`;
  const text = `it is used only for a new cluster, so it does not add ${named.join(', ')}${more} to this one. ${remedy} this to migrate(state, version), which changes the state itself and returns nothing. Replace the dots by the values: if (version === ${version}) { ${lines} }`;
  return invalidArgument(
    'initial',
    failure === undefined ? text : `${text}. A trial has failed with: ${failure.message}`,
  );
}

export function refusePromise(result: unknown, name: string): unknown {
  if (typeof result !== 'object' || !types.isPromise(result)) return result;
  result.catch(() => undefined);
  throw new TypeError(`${name} must be synchronous, but returned a promise`);
}

function migrationError(version: number, cause: unknown): ClusterError {
  const text = `migrate: it has thrown for version ${version}, and nothing of it was saved: ${String(cause)}. Start code with a corrected migrate`;
  return new ClusterError('invalid-argument', text, { cause });
}

/** An arrow function may also return a part of the state by accident, as that of an assignment. */
function isCopyOf(data: object, result: unknown): boolean {
  if (result === data || !isRecord(result) || Object.values(data).includes(result)) return false;
  const names = Object.keys(result);
  return names.length > 0 && names.every((name) => Object.hasOwn(data, name));
}
