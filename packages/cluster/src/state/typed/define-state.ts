/** A state in memory from plain data and named functions. */

import { types } from 'node:util';
import { invalidArgument } from '../../runtime/errors.js';
import type { MemoryState } from '../contracts.js';
import { MAX_NAME_CHARACTERS } from '../entries.js';
import { type Commands, DefinedState } from './defined-state.js';
import { encodeCommand } from './encoding.js';
import { Initial } from './initial.js';

/** The value for the option `state`. */
export interface StateDefinition<Data, Functions extends Commands<Data>> {
  (): MemoryState & { readonly data: Data };
  readonly commands: Functions;
  /** Returns the bytes that `apply` takes for this command, for tests of the state. */
  encode<Name extends keyof Functions & string>(name: Name, input: Parameters<Functions[Name]>[1]): Uint8Array;
}

/**
 * `initial` is an object of plain data: objects, arrays, maps, sets, dates, bytes and primitives. A new cluster begins with
 * that of its first leader. If a later release adds a field to it, `migrate` must create that. Throws `invalid-argument`.
 */
export function defineState<Data extends object, Functions extends Commands<Data>>(definition: {
  readonly initial: Data;
  readonly commands: Functions & Commands<Data>;
  /**
   * Changes the shape of an existing state in place, at the entry that raises the option `version`. It is called once for
   * each number up to the new version, in order, and never for a new cluster. It follows the rules of a command.
   */
  readonly migrate?: ((state: Data, version: number) => void) | undefined;
}): StateDefinition<Data, Functions> {
  const initial = new Initial(definition?.initial);
  const { commands, migrate } = definition;
  if (migrate !== undefined && !isSynchronous(migrate))
    throw invalidArgument('migrate', 'must be a synchronous function');
  checkCommands(commands);
  const encode = (name: string, input: unknown): Uint8Array => {
    if (typeof name !== 'string' || !Object.hasOwn(commands, name))
      throw invalidArgument('command', `must be one of ${Object.keys(commands).join(', ')}`);
    return encodeCommand(name, input);
  };
  return Object.assign(() => new DefinedState<Data>({ initial, commands, migrate }), { commands, encode });
}

export function isDefinition(factory: object): factory is StateDefinition<object, Commands<object>> {
  return 'commands' in factory && 'encode' in factory;
}

/** Sorted; undefined for a state that takes its commands as bytes. */
export function commandNames(factory: object): string[] | undefined {
  return isDefinition(factory) ? Object.keys(factory.commands).sort() : undefined;
}

function checkCommands(commands: object): void {
  const entries = Object.entries(commands ?? {});
  if (entries.length === 0) throw invalidArgument('commands', 'must be an object of functions');
  for (const [name, command] of entries) {
    if (!isSynchronous(command)) throw invalidArgument('commands', `${name} must be a synchronous function`);
    if (name.length > MAX_NAME_CHARACTERS)
      throw invalidArgument('commands', `a name may have ${MAX_NAME_CHARACTERS} characters`);
  }
}

function isSynchronous(value: unknown): boolean {
  return typeof value === 'function' && !types.isAsyncFunction(value);
}
