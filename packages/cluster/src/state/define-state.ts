/** A state in memory from plain data and named functions. A save is a structured clone, and so is a command unless JSON suffices. */

import { isDeepStrictEqual, types } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { ClusterError, invalidArgument } from '../runtime/errors.js';
import type { LoggedCommand, MemoryState } from './contracts.js';
import { MAX_NAME_CHARACTERS } from './entries.js';
import { canonicalText, fitsJson } from './values.js';

/**
 * Each function changes `state` in place, and must be synchronous and deterministic. A throw rejects the call, but undoes
 * nothing: check first, and then change.
 */
export type Commands<Data> = Record<
  string,
  (state: Data, input: never, entry: { readonly index: number; readonly version: number }) => unknown
>;

/** The value for the option `state`. */
export interface StateDefinition<Data, Functions extends Commands<Data>> {
  (): MemoryState & { readonly data: Data };
  readonly commands: Functions;
  /** Returns the bytes that `apply` takes for this command, for tests of the state. */
  encode<Name extends keyof Functions & string>(name: Name, input: Parameters<Functions[Name]>[1]): Uint8Array;
}

const CLONE_START = 0xff;
const UTF8 = new TextDecoder();
/** The field in which a result holds what its function has thrown. */
const THROWN = 'understudy.thrown';

interface Thrown {
  readonly message: string;
}

/**
 * `initial` is an object of plain data: objects, arrays, maps, sets, dates, bytes and primitives. A field that a later
 * version adds to it is added to the existing state too. Throws `invalid-argument`.
 */
export function defineState<Data extends object, Functions extends Commands<Data>>(definition: {
  readonly initial: Data;
  readonly commands: Functions & Commands<Data>;
}): StateDefinition<Data, Functions> {
  const initial = encodeData('initial', definition?.initial);
  const { commands } = definition;
  if (Object(definition.initial) !== definition.initial || !isDeepStrictEqual(deserialize(initial), definition.initial))
    throw invalidArgument('initial', 'must be an object of plain data, without instances of your own classes');
  checkCommands(commands);
  const encode = (name: string, input: unknown): Uint8Array => {
    if (typeof name !== 'string' || !Object.hasOwn(commands, name))
      throw invalidArgument('command', `must be one of ${Object.keys(commands).join(', ')}`);
    const command = input === undefined ? [name] : [name, input];
    return fitsJson(command) ? Buffer.from(JSON.stringify(command)) : encodeData('input', command);
  };
  return Object.assign(() => new DefinedState<Data>(initial, commands), { commands, encode });
}

export function isDefinition(factory: object): factory is StateDefinition<object, Commands<object>> {
  return 'commands' in factory && 'encode' in factory;
}

/** Returns what the function of a command has returned, or throws `refused` with what it has thrown. */
export function unwrapResult(result: unknown): unknown {
  const thrown = (result as { [THROWN]?: Thrown } | null | undefined)?.[THROWN];
  if (thrown === undefined) return result;
  throw new ClusterError('refused', thrown.message, { cause: Object.assign(new Error(thrown.message), thrown) });
}

export class DefinedState<Data extends object> implements MemoryState {
  data: Data;
  /** The fields of `initial`. */
  readonly fields: readonly string[];
  /** The digest of each of them. */
  readonly #initialDigests: ReadonlyMap<string, string>;
  readonly #initial: Uint8Array;
  readonly #commands: Commands<Data>;

  constructor(initial: Uint8Array, commands: Commands<Data>) {
    this.#initial = initial;
    this.#commands = commands;
    this.data = decodeData(initial);
    this.fields = Array.isArray(this.data) ? [] : Object.keys(this.data).sort();
    this.#initialDigests = new Map(this.fields.map((field) => [field, canonicalText(this.data[field as keyof Data])]));
  }

  apply({ index, data, version = 0 }: LoggedCommand): unknown {
    const [name, input]: [string, never] = data[0] === CLONE_START ? deserialize(data) : JSON.parse(UTF8.decode(data));
    // The other members have applied it, so this one must not go on without it.
    if (!Object.hasOwn(this.#commands, name)) throw new Error(`this code has no command ${JSON.stringify(name)}`);
    try {
      return this.#commands[name]?.(this.data, input, { index, version });
    } catch (error) {
      return { [THROWN]: describeThrown(error) };
    }
  }

  serialize(): Uint8Array {
    return serialize([this.#initialDigests, this.data]);
  }

  restore(bytes: Uint8Array): void {
    const [known, data] = decodeData<[Map<string, string>, Data]>(bytes);
    // After a rollback, an unused field of the newer code would make this member differ from those that never ran it.
    for (const [field, digest] of known)
      if (!this.#initialDigests.has(field) && canonicalText(data[field as keyof Data]) === digest)
        delete data[field as keyof Data];
    // A known field that is missing was deleted by a command.
    const added = this.fields.filter((field) => !known.has(field) && !Object.hasOwn(data, field)) as (keyof Data)[];
    const initial = added.length === 0 ? data : decodeData<Data>(this.#initial);
    for (const field of added) data[field] = initial[field];
    this.data = data;
  }

  digest(): string {
    return canonicalText(this.data);
  }
}

function checkCommands(commands: object): void {
  const entries = Object.entries(commands ?? {});
  if (entries.length === 0) throw invalidArgument('commands', 'must be an object of functions');
  for (const [name, command] of entries) {
    if (typeof command !== 'function' || types.isAsyncFunction(command))
      throw invalidArgument('commands', `${name} must be a synchronous function`);
    if (name.length > MAX_NAME_CHARACTERS)
      throw invalidArgument('commands', `a name may have ${MAX_NAME_CHARACTERS} characters`);
  }
}

function encodeData(name: string, value: unknown): Uint8Array {
  try {
    return serialize(value);
  } catch (error) {
    throw invalidArgument(name, `must be plain data: ${(error as Error).message}`);
  }
}

/** Bytes in the result are views of the input, so that is copied. */
function decodeData<Value>(bytes: Uint8Array): Value {
  return deserialize(Buffer.from(bytes));
}

/** Keeps the name, the message, and fields with primitive values, such as a `code`. */
function describeThrown(error: unknown): Thrown {
  if (!(error instanceof Error)) return { message: String(error) };
  const fields = Object.entries({ ...error, name: error.name }).filter(([, value]) => Object(value) !== value);
  return { ...Object.fromEntries(fields), message: error.message };
}
