/**
 * The replicated table of the ladder, the automation of membership: its policy, the members to be replaced, how long
 * members have been unreachable, past removals, and the version of the cluster. A host may add rows of its own.
 */
import type { StoreRecord, StoreWrite } from '@understudy/store';
import { readVersioned, withVersion } from '@understudy/store/internal';
import type { LeaveMark, SetDrain, SetLeave, SetPolicy, SetSilences, Silence } from '../records/ladder-requests.js';
import type { MemberRecord } from '../records/member-record.js';
import type { MemberTable } from './member-table.js';

/** The first byte of each row's key in the state database. */
export const LADDER_PREFIX = 0x04;

const ROW_VERSION = 1;
const ROWS = {
  policy: 1,
  draining: 2,
  silences: 3,
  removals: 4,
  version: 5,
  leaves: 6,
} as const;
/** Far more removals than the policy allows in any time window. */
const REMOVALS_KEPT = 64;
type Row = keyof typeof ROWS;

export type LadderOutcome =
  { readonly ok: true } | { readonly ok: false; readonly reason: 'other-version' | 'unknown-member' | 'stale-term' };

const DONE: LadderOutcome = { ok: true };

/** A change by which the automation removed members. */
export interface AutomaticRemoval {
  /** Milliseconds since 1970, by the clock of the leader that removed them. */
  readonly atMs: number;
  readonly memberIds: readonly number[];
}

interface PolicyRow {
  /** How often it was changed; 0 for never. */
  readonly version: number;
  /** The version at which `activeSize` was last set or reset; 0 for never. */
  readonly sizeVersion: number;
  /** The fields that are set. The others have their defaults. */
  readonly fields: Readonly<Record<string, unknown>>;
}

export class AutomationTable {
  #policy: PolicyRow = { version: 0, sizeVersion: 0, fields: {} };
  /** Ids of members. Each is in the table of members. */
  #draining: ReadonlySet<number> = new Set();
  /** By id. Each is in the table of members. */
  #leaves: ReadonlyMap<number, LeaveMark> = new Map();
  #silences: readonly Silence[] = [];
  /** Oldest first. */
  #removals: readonly AutomaticRemoval[] = [];
  /** 0 until it is raised to 3, since lower versions have no such row. */
  #version = 0;
  /** Rows that differ from the database. */
  #dirty = new Set<Row>();
  #commands = 0;

  /** Counts commands on policy or drains since the process started. A plan made at a lower count is outdated. */
  get commands(): number {
    return this.#commands;
  }

  /** The version to which the cluster was raised; 0 if it never was. */
  get version(): number {
    return this.#version;
  }

  /** A lower version is ignored. */
  raiseVersion(version: number): void {
    this.#version = Math.max(this.#version, version);
    this.#dirty.add('version');
  }

  get policyVersion(): number {
    return this.#policy.version;
  }

  get policyFields(): Readonly<Record<string, unknown>> {
    return this.#policy.fields;
  }

  isDraining(id: number): boolean {
    return this.#draining.has(id);
  }

  leaveOf(id: number): LeaveMark | undefined {
    return this.#leaves.get(id);
  }

  /** As last reported by a leader. */
  get silences(): readonly Silence[] {
    return this.#silences;
  }

  get removals(): readonly AutomaticRemoval[] {
    return this.#removals;
  }

  /** Whether an operator made the member a voter after `activeSize` was set. */
  isPinned({ pinnedAtVersion }: MemberRecord): boolean {
    return pinnedAtVersion !== null && pinnedAtVersion >= this.#policy.sizeVersion;
  }

  setPolicy({ version, set, reset }: SetPolicy): LadderOutcome {
    if (version !== null && version !== this.#policy.version) return { ok: false, reason: 'other-version' };
    const fields: Record<string, unknown> = { ...this.#policy.fields, ...set };
    for (const name of reset) delete fields[name];
    const next = this.#policy.version + 1;
    const sized = 'activeSize' in set || reset.includes('activeSize');
    this.#policy = { version: next, sizeVersion: sized ? next : this.#policy.sizeVersion, fields };
    this.#commands += 1;
    this.#dirty.add('policy');
    return DONE;
  }

  setDrain({ id, draining }: SetDrain, members: MemberTable): LadderOutcome {
    if (members.get(id) === undefined) return { ok: false, reason: 'unknown-member' };
    const marked = new Set(this.#draining);
    if (draining) marked.add(id);
    else marked.delete(id);
    this.#draining = marked;
    this.#commands += 1;
    this.#dirty.add('draining');
    return DONE;
  }

  setLeave({ id, mark }: SetLeave, members: MemberTable): LadderOutcome {
    if (members.get(id) === undefined) return { ok: false, reason: 'unknown-member' };
    const others = [...this.#leaves].filter(([other]) => other !== id);
    this.#leaves = new Map(mark === null ? others : [...others, [id, mark]]);
    this.#commands += 1;
    this.#dirty.add('leaves');
    return DONE;
  }

  /** `entryTerm` is the term of the log entry. */
  setSilences({ term, silences }: SetSilences, entryTerm: number, members: MemberTable): LadderOutcome {
    if (term !== entryTerm) return { ok: false, reason: 'stale-term' };
    this.#silences = silences.filter(({ id }) => members.get(id) !== undefined);
    this.#dirty.add('silences');
    return DONE;
  }

  recordRemoval(removal: AutomaticRemoval): void {
    this.#removals = [...this.#removals, removal].slice(-REMOVALS_KEPT);
    this.#dirty.add('removals');
  }

  /** Removes marks and silences of former members. */
  membersChanged(members: MemberTable): void {
    const stays = (id: number): boolean => members.get(id) !== undefined;
    if (![...this.#draining].every(stays)) {
      this.#draining = new Set([...this.#draining].filter(stays));
      this.#dirty.add('draining');
    }
    if (![...this.#leaves.keys()].every(stays)) {
      this.#leaves = new Map([...this.#leaves].filter(([id]) => stays(id)));
      this.#dirty.add('leaves');
    }
    if (!this.#silences.every(({ id }) => stays(id))) {
      this.#silences = this.#silences.filter(({ id }) => stays(id));
      this.#dirty.add('silences');
    }
  }

  /** The values can be shared, since every change replaces them. */
  protected copyTo(copy: AutomationTable): void {
    copy.#policy = this.#policy;
    copy.#draining = this.#draining;
    copy.#leaves = this.#leaves;
    copy.#silences = this.#silences;
    copy.#removals = this.#removals;
    copy.#version = this.#version;
  }

  /** Rows changed since the last call, for the next flush. */
  takeWrites(): StoreWrite[] {
    const writes = [...this.#dirty].map((row) => ladderRow(ROWS[row], this.#valueOf(row)));
    this.#dirty = new Set();
    return writes;
  }

  /** Loads a row from the database. */
  load({ key, value }: StoreRecord): void {
    const content = ladderRowContent(value);
    if (key[1] === ROWS.policy) this.#policy = content as PolicyRow;
    else if (key[1] === ROWS.draining) this.#draining = new Set(content as number[]);
    else if (key[1] === ROWS.leaves) this.#leaves = new Map(content as [number, LeaveMark][]);
    else if (key[1] === ROWS.silences) this.#silences = content as Silence[];
    else if (key[1] === ROWS.removals) this.#removals = content as AutomaticRemoval[];
    else if (key[1] === ROWS.version) this.#version = content as number;
    else throw new Error(`the ladder table has no row ${key[1]}`);
  }

  #valueOf(row: Row): unknown {
    if (row === 'policy') return this.#policy;
    if (row === 'version') return this.#version;
    if (row === 'leaves') return [...this.#leaves];
    if (row === 'removals') return this.#removals;
    return row === 'draining' ? [...this.#draining] : this.#silences;
  }
}

export function ladderRow(row: number, content: unknown): StoreWrite {
  return { type: 'put', key: new Uint8Array([LADDER_PREFIX, row]), value: withVersion(ROW_VERSION, content) };
}

export function ladderRowContent(value: Uint8Array): unknown {
  return readVersioned(value, ROW_VERSION, 'row of the ladder table');
}
