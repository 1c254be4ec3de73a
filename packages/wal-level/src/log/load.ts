/**
 * Loads a log from a store: checks it, and begins the new boot with a durable batch. A damaged log is refused and left
 * unchanged, or opened as recovering. Uses callbacks only, so that a simulator starts logs with the same code.
 */
import type { SnapshotMeta } from '@understudy/raft-core';
import type { InstallIntent, RaftLog } from '@understudy/raft-node';
import type { StoreWrite } from '@understudy/store';
import type { Verdict } from '../checks/inspect.js';
import { planRecovery } from '../checks/recovery.js';
import { type Leftovers, type LogScan, readRecord } from '../checks/scan.js';
import { type AppliedScan, scanApplied, unusedKeys } from '../checks/scan-applied.js';
import type { HighWaterDevice } from '../contracts/high-water-device.js';
import { clearDurably, type LogStore } from '../contracts/log-store.js';
import type { ResolvedLogOptions } from '../contracts/options.js';
import { damagedError, toWalError, WalError } from '../contracts/wal-error.js';
import { EntrySizes } from '../memory/entry-sizes.js';
import { Tail } from '../memory/tail.js';
import { TermTable } from '../memory/term-table.js';
import { type Damage, describeDamage, withLogFault } from '../records/damage.js';
import { encodeHighWater, type HighWaterRead, type HighWaterSlot, readHighWater } from '../records/high-water.js';
import {
  type DirectoryIdentity,
  decodeIdentity,
  encodeIdentity,
  type IdentityCopy,
  judgeIdentity,
  type MemberIdentity,
} from '../records/identity.js';
import { ENTRIES_END, entryKey, IDENTITY_KEY, STATE_KEY } from '../records/keys.js';
import { type AppliedEntry, encodeState, type LogState, NEW_LOG_STATE } from '../records/log-state.js';

export interface LoadDeps {
  readonly store: LogStore;
  readonly highWater: HighWaterDevice;
}

export interface LoadOptions {
  readonly log: ResolvedLogOptions;
  /** The name of the log in error messages, usually its directory. */
  readonly name: string;
  readonly identityFile: IdentityCopy;
  readonly expected: MemberIdentity | null;
  /** For a new directory: 32 random hex digits. */
  readonly newDirectoryId: string;
  readonly systemBootId: string;
  /** Damage that was found before the store could be opened: the present store does not have the whole log. */
  readonly damage?: Damage;
  /** A fault in the store's files, or a function that looks for one; reported with the damage that is found. */
  readonly storeFault?: string | (() => string | null);
  /** See `WalLevelOptions`. */
  readonly applied?: AppliedEntry | undefined;
}

export interface LoadedLog {
  readonly verdict: 'new' | 'clean' | 'torn-tail-dropped' | 'recovering';
  readonly state: LogState;
  /** Why the log is recovering, as a text. */
  readonly recoveryReason: string;
  readonly identity: DirectoryIdentity;
  /** Which copy of the identity was lost; null if neither. The caller writes the identity file in any case. */
  readonly restoredIdentity: 'file' | 'record' | null;
  readonly snapshot: SnapshotMeta | null;
  readonly pendingInstall: InstallIntent | null;
  readonly tail: Tail;
  readonly terms: TermTable;
  readonly sizes?: RaftLog['sizesAtOpen'];
  readonly leftovers: Leftovers | null;
  /** The high-water slot to write next: the older one. */
  readonly nextSlot: HighWaterSlot;
}

type Loaded = (error: WalError | null, log: LoadedLog | null) => void;

/** Reads and verifies a log. On failure, `done` gets a WalError: `damaged`, `identity-*`, `io` or `full`. */
export function loadLog(deps: LoadDeps, options: LoadOptions, done: Loaded): void {
  new LogLoader(deps, options, done).start();
}

class LogLoader {
  readonly #store: LogStore;
  readonly #device: HighWaterDevice;
  readonly #options: LoadOptions;
  readonly #done: Loaded;
  readonly #tail: Tail;
  readonly #terms = new TermTable();
  readonly #sizes = new EntrySizes();
  readonly #highWater: HighWaterRead;
  // Set before `done` is called.
  #finished = false;

  constructor(deps: LoadDeps, options: LoadOptions, done: Loaded) {
    this.#store = deps.store;
    this.#device = deps.highWater;
    this.#options = options;
    this.#done = done;
    this.#tail = new Tail(options.log.tailBytes);
    this.#highWater = readHighWater(deps.highWater.initial);
  }

  start(): void {
    const deps = {
      store: this.#store,
      highWater: this.#highWater,
      systemBootId: this.#options.systemBootId,
      onEntry: (entry: Parameters<Tail['append']>[0]): void => {
        this.#tail.append(entry);
        this.#terms.append(entry.index, entry.term);
        this.#sizes.add(entry);
      },
    };
    scanApplied(deps, this.#options.applied, (error, scan) => {
      this.#guarded(() => {
        if (scan === null) throw error;
        this.#judge(scan);
      });
    });
  }

  #judge(scan: AppliedScan): void {
    const { verdict, compacted } = scan;
    // Checked before the damage: for a directory of another member, this is the error to report.
    const { identity, restored } = this.#judgeIdentity(verdict);
    const found = this.#damageOf(verdict, identity);
    const damage = found === null ? null : withLogFault(found, this.#findStoreFault());
    if (damage !== null && !this.#options.log.recover) throw damagedError(this.#options.name, damage);
    const { newClusterId } = this.#options.log;
    const judged = stateOf(scan, damage);
    // In a new cluster no other member relies on what this one has acknowledged.
    const state = newClusterId === null ? judged : { ...judged, recovery: null };
    this.#tail.truncateFrom(state.last.index + 1);
    this.#terms.truncateFrom(state.last.index + 1);
    this.#tail.dropThrough(state.anchor.index);
    const log: LoadedLog = {
      verdict: verdict.kind === 'damaged' || damage !== null ? 'recovering' : verdict.kind,
      state: { ...state, counter: state.counter + 1 },
      recoveryReason: damage === null ? 'an earlier start found damage' : describeDamage(damage),
      identity: nextIdentity(identity, newClusterId),
      restoredIdentity: restored,
      snapshot: damage === null ? scan.snapshot : null,
      pendingInstall: damage === null ? scan.pendingInstall : null,
      tail: this.#tail,
      terms: this.#terms,
      sizes: this.#sizes.runs,
      leftovers: scan.leftovers,
      nextSlot: this.#highWater.kind === 'read' && this.#highWater.slot === 0 ? 1 : 0,
    };
    if (damage !== null) this.#cut(log);
    else if (compacted !== undefined) this.#beginBoot(log, compacted.highestIndex, unusedKeys(state));
    else this.#beginBoot(log, verdict.kind === 'torn-tail-dropped' ? verdict.droppedThrough : state.last.index, []);
  }

  #findStoreFault(): string | null {
    const { storeFault } = this.#options;
    return typeof storeFault === 'function' ? storeFault() : (storeFault ?? null);
  }

  #damageOf(verdict: Verdict, identity: DirectoryIdentity): Damage | null {
    if (this.#options.damage !== undefined) return this.#options.damage;
    if (verdict.kind === 'damaged') return verdict.damage;
    if (verdict.kind !== 'new' || identity.bootCount === 0) return null;
    const detail = `the log is empty after start ${identity.bootCount} of this directory`;
    return { what: 'missing', where: 'state', index: 1, detail };
  }

  #judgeIdentity(verdict: Verdict): { identity: DirectoryIdentity; restored: LoadedLog['restoredIdentity'] } {
    const { identityFile, expected, newDirectoryId, name } = this.#options;
    const record = readRecord(this.#store, IDENTITY_KEY, decodeIdentity);
    const judged = judgeIdentity({ file: identityFile, record, expected, inUse: verdict.kind !== 'new' });
    if (judged.kind === 'refused') throw new WalError(judged.code, `${name}: ${judged.detail}`);
    if (judged.kind === 'known') return judged;
    const { memberId, clusterId } = judged.member;
    const identity = { memberId, clusterId, directoryId: newDirectoryId, bootCount: 0, formerClusterId: 0 };
    return { identity, restored: null };
  }

  /**
   * Deletes the entries that did not pass. After a crash before the batch of this boot, the log is as damaged as
   * before.
   */
  #cut(log: LoadedLog): void {
    clearDurably(this.#store, { gte: entryKey(log.state.last.index + 1), lt: ENTRIES_END }, (error) => {
      this.#guarded(() => {
        if (error !== null) throw error;
        this.#beginBoot(log, log.state.last.index, unusedKeys(log.state));
      });
    });
  }

  /** The first batch of this boot. It also deletes the remains of a torn batch. */
  #beginBoot(log: LoadedLog, droppedThrough: number, deleted: readonly Uint8Array[]): void {
    const writes: StoreWrite[] = [
      { type: 'put', key: IDENTITY_KEY, value: encodeIdentity(log.identity) },
      { type: 'put', key: STATE_KEY, value: encodeState(log.state) },
      ...deleted.map((key) => ({ type: 'del' as const, key })),
    ];
    for (let index = log.state.last.index + 1; index <= droppedThrough; index++) {
      writes.push({ type: 'del', key: entryKey(index) });
    }
    this.#store.batch(writes, { sync: true }, (error) => {
      this.#guarded(() => {
        if (error !== null) throw error;
        this.#writeHighWater(log, 0);
      });
    });
  }

  /** Writes both slots if one of them was lost, so that the record is complete again. */
  #writeHighWater(log: LoadedLog, written: number): void {
    const { paranoid } = this.#options.log;
    const record = encodeHighWater(highWaterOf(log.state, log.identity, this.#options.systemBootId, paranoid));
    this.#device.write(log.nextSlot, record, true, (failure) => {
      this.#guarded(() => {
        if (failure !== null) throw failure;
        const next: LoadedLog = { ...log, nextSlot: log.nextSlot === 0 ? 1 : 0 };
        const whole = this.#highWater.kind === 'read' && this.#highWater.complete;
        if (!whole && written === 0) {
          this.#writeHighWater(next, 1);
          return;
        }
        this.#finished = true;
        this.#done(null, next);
      });
    });
  }

  /** An error thrown by a step is the result of the load; one thrown by `done` is not. */
  #guarded(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (this.#finished) throw error;
      this.#finished = true;
      this.#done(toWalError(error, `open ${this.#options.name}`), null);
    }
  }
}

function nextIdentity(identity: DirectoryIdentity, newClusterId: number | null): DirectoryIdentity {
  const opened = { ...identity, bootCount: identity.bootCount + 1 };
  if (newClusterId === null) return opened;
  // Flags and other machines still have the first cluster id.
  const formerClusterId = identity.formerClusterId === 0 ? identity.clusterId : identity.formerClusterId;
  return { ...opened, clusterId: newClusterId, formerClusterId };
}

function stateOf({ verdict, evidence, intact }: LogScan, damage: Damage | null): LogState {
  if (damage !== null) return planRecovery(evidence, intact);
  return verdict.kind === 'clean' || verdict.kind === 'torn-tail-dropped' ? verdict.state : NEW_LOG_STATE;
}

export function highWaterOf(
  state: LogState,
  identity: DirectoryIdentity,
  systemBootId: string,
  paranoid: boolean,
): Parameters<typeof encodeHighWater>[0] {
  return {
    counter: state.counter,
    lastIndex: state.last.index,
    chain: state.last.chain,
    term: state.hardState.term,
    vote: state.hardState.vote,
    bootCount: identity.bootCount,
    systemBootId,
    paranoid,
    voteLost: state.recovery?.voteProven === false,
  };
}
