/** Calls the user's factory, and checks what it returns. */

import { types } from 'node:util';
import type { Disk } from '@understudy/store';
import { invalidArgument } from '../runtime/errors.js';
import type { CheckpointTables } from './checkpoint.js';
import type { DatabaseState, ReplicaState, StateFactory } from './contracts.js';
import { MemoryDatabase } from './memory-database.js';
import { type AppCode, refuseOlderCode } from './older-code.js';
import { DefinedState } from './typed/defined-state.js';

const MEMORY_METHODS = ['apply', 'serialize', 'restore'];
const DATABASE_METHODS = ['apply', 'commit', 'checkpoint', 'backup', 'install', 'close'];

export interface OpenedState<State> {
  /** The user's object, for reads. */
  readonly state: State;
  readonly database: DatabaseState;
}

export async function openDatabase<State extends ReplicaState>(
  factory: StateFactory<State>,
  directory: string,
  disk: Disk,
): Promise<OpenedState<State>> {
  await disk.makeFolder(directory);
  const state = await factory(directory);
  checkMethods(Object(state));
  return { state, database: 'commit' in state ? state : await MemoryDatabase.open(state, directory, disk) };
}

/** Throws `invalid-argument` unless this code can take over the state. */
export function checkCode(code: AppCode, state: ReplicaState, tables: CheckpointTables): void {
  refuseOlderCode(code, tables.requiredCode);
  if (state instanceof DefinedState) state.checkUpgrade({ from: tables.shapeVersion, to: code.version }, tables.paths);
}

function checkMethods(state: Record<string, unknown>): void {
  for (const name of 'commit' in state ? DATABASE_METHODS : MEMORY_METHODS) {
    if (typeof state[name] !== 'function') throw invalidArgument('state', `returned no method ${name}`);
    if (MEMORY_METHODS.includes(name) && types.isAsyncFunction(state[name]))
      throw invalidArgument('state', `${name} must be synchronous`);
  }
}
