/** The state that a definition creates. Only commands and migrations change its data. */

import { ClusterError } from '../../runtime/errors.js';
import type { LoggedCommand, MemoryState } from '../contracts.js';
import { MissingCommandError } from '../older-code.js';
import { copyValue } from '../values.js';
import { wrapReturned, wrapThrown } from './command-result.js';
import { PartialDigest, wholeDigest } from './digest.js';
import { decodeCommand } from './encoding.js';
import { type CommandContext, contextOf, type Entry } from './entry-context.js';
import type { Initial } from './initial.js';
import { KnownFields, type Reshape } from './legacy/known-fields.js';
import { type Migrate, newPathsError, refusePromise, runSteps, transactSteps, type Upgrade } from './migration.js';
import { type Fields, missingPaths, newPaths, type PathTree, pathsOf } from './paths.js';
import { decodeSave, encodeSave } from './save-format.js';
import { KeyOrder } from './transaction/key-order.js';
import { type Outcome, transact, type Work } from './transaction/transact.js';
import { tryMigration } from './trial.js';
import { forgetOversized } from './walk.js';

/**
 * Each function changes `state` in place, and must be synchronous and deterministic. It takes effect whole or not at all: a
 * throw undoes its changes, and rejects the call.
 */
export type Commands<Data> = Record<string, (state: Data, input: never, context: CommandContext) => unknown>;

interface Code<Data> {
  readonly initial: Initial;
  readonly commands: Commands<Data>;
  readonly migrate: Migrate<Data> | undefined;
}

export interface Throw {
  readonly command: string;
  readonly error: unknown;
  /** The command had changed the state. */
  readonly wasUndone: boolean;
}

/** Outside a replica, the entry with index n has the time n seconds after this. */
const TEST_EPOCH_MS = Date.UTC(2030, 0);

/** The state is intact, but has a value that cannot be cloned. */
export class UnsavableError extends ClusterError {
  constructor(cause: unknown) {
    super('failed', 'the state cannot be saved, since it is not plain data; see status().warnings', { cause });
  }
}

export class DefinedState<Data extends object = object> implements MemoryState {
  /** Null once the cluster has recorded its paths. Until then, the fields follow the rules of 0.2.0. */
  legacyFields: KnownFields | null;
  onThrow: ((thrown: Throw) => void) | null = null;
  readonly #code: Code<Data>;
  #data: Data;
  /** The initial values of the top-level fields that a due migration will create; null if there are none. */
  #preview: Fields | null = null;

  constructor(code: Code<Data>) {
    this.#code = code;
    this.#data = code.initial.create();
    this.legacyFields = new KnownFields(code.initial.shape, this.#data);
  }

  /** What queries see. Those of a canary expect its new fields before the migration has created them. */
  get data(): Data {
    return this.#preview === null ? this.#data : { ...this.#preview, ...this.#data };
  }

  /** Equal for code with the same fields in `initial`. */
  get shape(): string {
    return this.#code.initial.shape.hash;
  }

  /** The paths of this code's `initial`. */
  get paths(): PathTree {
    return pathsOf(this.#code.initial.value);
  }

  get hasMigrate(): boolean {
    return this.#code.migrate !== undefined;
  }

  /** For tests of the state. A replica calls `run`. */
  apply({ index, data, version = 0 }: LoggedCommand): unknown {
    return this.run(data, { index, version, time: TEST_EPOCH_MS + 1000 * index }, true);
  }

  /** Before cluster version 6, a command is no transaction: it runs as in 0.2.0, on the data itself and this machine's clock. */
  run(bytes: Uint8Array, entry: Entry, isTransaction: boolean): unknown {
    const [name, input] = decodeCommand(bytes);
    const { commands } = this.#code;
    // The other members have applied it, so this one must not go on without it.
    if (!Object.hasOwn(commands, name)) throw new MissingCommandError(name);
    // The first attempt may have changed its input.
    let attempts = 0;
    const work: Work<Data> = (state, context) =>
      refusePromise(commands[name]?.(state, attempts++ === 0 ? input : decodeCommand(bytes)[1], context), name);
    const outcome = isTransaction ? transact(this.#data, entry, work) : runDirectly(this.#data, entry, work);
    if (outcome.ok) return wrapReturned(outcome.result);
    this.onThrow?.({ command: name, error: outcome.error, wasUndone: outcome.wasUndone });
    return wrapThrown(outcome.error);
  }

  /** Applies a `RESHAPE` entry. `from` is the version whose shape the data has. */
  reshape(request: Reshape, index: number, from: number): void {
    const { migrate } = this.#code;
    this.legacyFields?.reshape(request, index, from, () => {
      if (migrate !== undefined) runSteps(migrate, this.#data, { from, to: request.version });
    });
    KeyOrder.forgetAll();
  }

  /** Ends the rules of 0.2.0 for fields. `initial` is that of a new cluster's first leader. */
  adopt(recorded: PathTree, initial: Data | undefined): void {
    this.legacyFields?.removeUnlogged(new Map(recorded));
    this.legacyFields = null;
    this.#data = initial ?? this.#data;
  }

  /** Throws `invalid-argument`. */
  migrate(upgrade: Upgrade, entry: Entry): void {
    const { migrate } = this.#code;
    if (migrate !== undefined) transactSteps(migrate, this.#data, upgrade, entry);
  }

  /** Throws `invalid-argument` unless this code can take over the data, whose version has the `recorded` paths. */
  checkUpgrade(upgrade: Upgrade, recorded: PathTree | null): void {
    const { initial } = this.#code;
    const migrate = upgrade.from < upgrade.to ? this.#code.migrate : undefined;
    this.#preview = null;
    if (recorded === null) {
      this.#checkLegacyUpgrade(upgrade, migrate);
      return;
    }
    const added = newPaths(initial.value, recorded);
    if (migrate === undefined) {
      if (added.length > 0) throw newPathsError(added, upgrade);
      return;
    }
    const missing = missingPaths(initial.value, recorded, this.#tryMigration(migrate, upgrade, recorded));
    if (missing.length > 0) throw newPathsError(missing, upgrade);
    const topLevel = added.flatMap((path) => (path.length === 1 ? path : []));
    if (topLevel.length > 0)
      this.#preview = copyValue(Object.fromEntries(topLevel.map((key) => [key, initial.value[key]])));
  }

  serialize(): Uint8Array {
    // A save visits all data anyway, so it is the time to look at large collections again.
    forgetOversized();
    try {
      return encodeSave({ data: this.#data, fields: this.legacyFields?.save() ?? null });
    } catch (cause) {
      throw new UnsavableError(cause);
    }
  }

  restore(bytes: Uint8Array): void {
    const { data, fields } = decodeSave<Data>(bytes);
    this.#data = data;
    this.#preview = null;
    this.legacyFields = fields && new KnownFields(this.#code.initial.shape, data, fields);
  }

  digest(): string {
    return wholeDigest(this.#data);
  }

  /** The digest is comparable with that of any member that leaves out the same top-level fields, whatever its code is. */
  beginDigest(leftOut: readonly string[]): PartialDigest {
    const rest = leftOut.length === 0 ? this.#data : { ...this.#data };
    for (const field of leftOut) Reflect.deleteProperty(rest, field);
    return new PartialDigest(rest, JSON.stringify(leftOut));
  }

  /** Returns the migrated copy. */
  #tryMigration(migrate: Migrate<Data>, upgrade: Upgrade, recorded: PathTree): Data {
    const { value: initial } = this.#code.initial;
    const entry = { index: 0, version: upgrade.to, time: Date.now() };
    let copy = this.#data;
    try {
      return tryMigration({
        copy: () => (copy = copyValue(this.#data)),
        migrate: (data) => transactSteps(migrate, data, upgrade, entry),
        initial,
      });
    } catch (failure) {
      // A step may have counted on the initial value of a new field.
      const missing = missingPaths(initial, recorded, copy);
      throw missing.length > 0 ? newPathsError(missing, upgrade, failure as Error) : failure;
    }
  }

  #checkLegacyUpgrade(upgrade: Upgrade, migrate: Migrate<Data> | undefined): void {
    const fields = this.legacyFields as KnownFields;
    if (migrate === undefined) {
      fields.expectMigration(null);
      if (fields.oversized.length > 0) throw newPathsError(fields.oversized, upgrade);
      return;
    }
    const steps = (data: Data): void => runSteps(migrate, data, upgrade);
    const unset = fields.expectMigration(steps as (data: object) => void);
    const copy = (): Data => Object.assign(copyValue(this.#data), unset);
    tryMigration({ copy, migrate: steps, initial: this.#code.initial.value });
  }
}

function runDirectly<Data>(data: Data, entry: Entry, work: Work<Data>): Outcome {
  try {
    return { ok: true, result: work(data, contextOf(entry)) };
  } catch (error) {
    return { ok: false, error, wasUndone: false };
  }
}
