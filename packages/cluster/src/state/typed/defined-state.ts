/** The state that a definition creates. A save is a structured clone. */

import { types } from 'node:util';
import { deserialize } from 'node:v8';
import { ClusterError, invalidArgument } from '../../runtime/errors.js';
import { encodeClone } from '../clone-format.js';
import type { LoggedCommand, MemoryState } from '../contracts.js';
import { MissingCommandError } from '../older-code.js';
import { wrapReturned, wrapThrown } from './command-result.js';
import { PartialDigest, wholeDigest } from './digest.js';
import { decodeCommand, inOwnRealm } from './encoding.js';
import type { Initial } from './initial.js';
import { type AddedField, KnownFields, type RemovedField } from './known-fields.js';
import { describePaths, isRecord, type Path } from './shape.js';
import { tryMigration } from './trial.js';
import { forgetOversized } from './walk.js';

/**
 * Each function changes `state` in place, and must be synchronous and deterministic. A throw rejects the call, but undoes
 * nothing: check first, and then change.
 */
export type Commands<Data> = Record<
  string,
  (state: Data, input: never, entry: { readonly index: number; readonly version: number }) => unknown
>;

interface Code<Data> {
  readonly initial: Initial;
  readonly commands: Commands<Data>;
  readonly migrate: ((state: Data, version: number) => unknown) | undefined;
}

/** The request of a `RESHAPE` entry. */
export interface Reshape {
  /** The proposer's applied index. */
  readonly after: number;
  /** The hash of the proposer's fields. */
  readonly shape: string;
  /** The version that is in force from this entry on. */
  readonly version: number;
  readonly added: readonly AddedField[];
  readonly removed: readonly RemovedField[];
}

/** The state is intact, but has a value that cannot be cloned. */
export class UnsavableError extends ClusterError {
  constructor(cause: unknown) {
    super('failed', 'the state cannot be saved, since it is not plain data; see status().warnings', { cause });
  }
}

export class DefinedState<Data extends object = object> implements MemoryState {
  data: Data;
  fields: KnownFields;
  /** Set by a replica, whose entries then decide the fields. */
  followsLog = false;
  onThrow: ((error: unknown, command: string) => void) | null = null;
  /** The new fields of this code that stored records seem to lack, after the migration if one is due. */
  lacking: readonly Path[] = [];
  readonly #code: Code<Data>;
  /** Null unless a migration is due. */
  #trial: { readonly version: number; readonly usedFields: ReadonlySet<string> } | null = null;

  constructor(code: Code<Data>) {
    this.#code = code;
    this.data = code.initial.create();
    this.fields = new KnownFields(code.initial, this.data);
  }

  get shape(): string {
    return this.#code.initial.hash;
  }

  get hasMigrate(): boolean {
    return this.#code.migrate !== undefined;
  }

  /** See `KnownFields.unlogged`. */
  get unloggedFields(): string[] {
    return this.fields.unlogged(this.#trial?.usedFields ?? new Set());
  }

  /** If an app has `migrate`, its release may only have forgotten to raise the version, and will need the old fields. */
  removals(isRaise: boolean): RemovedField[] {
    return this.fields.removals(isRaise ? 'all' : this.hasMigrate ? 'recent' : 'unused');
  }

  apply({ index, data, version = 0 }: LoggedCommand): unknown {
    const [name, input] = decodeCommand(data);
    const { commands } = this.#code;
    // The other members have applied it, so this one must not go on without it.
    if (!Object.hasOwn(commands, name)) throw new MissingCommandError(name);
    try {
      return wrapReturned(refusePromise(commands[name]?.(this.data, input, { index, version }), name));
    } catch (error) {
      this.onThrow?.(error, name);
      return wrapThrown(error);
    }
  }

  /** `from` is the version whose shape the data has. `migrate` sees nested objects as that version left them. */
  reshape({ after, version, added, removed }: Reshape, index: number, from: number): void {
    this.fields.add(
      added.filter(([path]) => path.length === 1),
      index,
      after,
    );
    this.#migrate(this.data, from, version);
    this.fields.add(
      added.filter(([path]) => path.length > 1),
      index,
      after,
    );
    if (version > from) {
      this.fields.remove(removed);
      this.fields.onNewVersion(index);
    } else this.fields.withdraw(removed);
    this.fields.compareWithCode();
    if (version >= (this.#trial?.version ?? 0)) this.#trial = null;
    this.#checkRecords();
  }

  /** Throws `invalid-argument` unless code of version `to` can take over this data of version `from`. */
  checkUpgrade(from: number, to: number): void {
    this.#trial = null;
    if (this.hasMigrate && from < to) this.#tryMigration(from, to);
    else if (this.fields.oversized.length === 0) this.#checkRecords();
    else {
      const remedy = from < to ? 'Set' : 'Raise the option version, and set';
      throw invalidArgument(
        'initial',
        `the existing state lacks ${describePaths(this.fields.oversized)}, which cannot be added automatically, since the new fields have over 1 MiB. ${remedy} what is needed in migrate(state, version)`,
      );
    }
  }

  serialize(): Uint8Array {
    const { texts, details } = this.fields.save();
    // A save visits all data anyway, so it is the time to look at large collections again.
    forgetOversized();
    if (this.lacking.length > 0) this.#checkRecords();
    try {
      return encodeClone([texts, this.data, details]);
    } catch (cause) {
      throw new UnsavableError(cause);
    }
  }

  restore(bytes: Uint8Array): void {
    // Bytes in the data are views of the input, so that is copied.
    const [texts, data, details] = inOwnRealm(deserialize(Buffer.from(bytes)));
    this.data = data;
    this.fields = new KnownFields(this.#code.initial, data, { texts, details });
    if (!this.followsLog) this.fields.settleAlone();
  }

  digest(): string {
    return wholeDigest(this.data);
  }

  /** The digest is comparable with that of any member that leaves out the same top-level fields, whatever its code is. */
  beginDigest(leftOut: readonly string[]): PartialDigest {
    return new PartialDigest(this.#without(leftOut), JSON.stringify(leftOut));
  }

  #without(fields: readonly string[]): Data {
    const rest = fields.length === 0 ? this.data : { ...this.data };
    for (const field of fields) Reflect.deleteProperty(rest, field);
    return rest;
  }

  #tryMigration(from: number, to: number): void {
    const migration = {
      copy: (): Data => inOwnRealm(deserialize(encodeClone(this.data))),
      migrate: (data: Data) => this.#migrate(data, from, to),
      initial: this.#code.initial.create(),
    };
    const { result, usedFields } = tryMigration(migration, this.fields.provisional);
    this.#trial = { version: to, usedFields };
    this.lacking = this.fields.lackingIn(result);
  }

  /** While a migration is due, the result of its trial counts instead. */
  #checkRecords(): void {
    if (this.#trial === null) this.lacking = this.fields.lackingIn(this.data);
  }

  #migrate(data: Data, from: number, to: number): void {
    const { migrate } = this.#code;
    if (migrate === undefined) return;
    for (let version = from + 1; version <= to; version++) {
      try {
        if (isCopyOf(data, refusePromise(migrate(data, version), 'migrate')))
          throw new TypeError('migrate must change the state in place, but returned a new one');
      } catch (cause) {
        const text = `migrate: it has thrown for version ${version}, and nothing of it was saved: ${String(cause)}. Start code with a corrected migrate`;
        throw new ClusterError('invalid-argument', text, { cause });
      }
    }
  }
}

/** An arrow function may also return a part of the state by accident, as that of an assignment. */
function isCopyOf(data: object, result: unknown): boolean {
  if (result === data || !isRecord(result) || Object.values(data).includes(result)) return false;
  const names = Object.keys(result);
  return names.length > 0 && names.every((name) => Object.hasOwn(data, name));
}

function refusePromise(result: unknown, name: string): unknown {
  if (typeof result !== 'object' || !types.isPromise(result)) return result;
  result.catch(() => undefined);
  throw new TypeError(`${name} must be synchronous, but returned a promise`);
}
