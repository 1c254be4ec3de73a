/**
 * The replicated registry of standbys. It contains no members. The history
 * of a machine (an operator removed it; it was activated and never became a voter) outlives its registration and is
 * stored by its peer URLs. The numbers of standbys and of machines are limited.
 */
import type { StoreRecord, StoreWrite } from '@understudy/store';
import { readVersioned, withVersion } from '@understudy/store/internal';
import type { MemberRecord } from '../records/member-record.js';
import type {
  ForgetStandbys,
  RegisterStandbys,
  ReleaseStandby,
  ReserveStandby,
  StandbyRecord,
  StandbyReportRecord,
} from '../records/standby-record.js';
import type { MemberTable } from './member-table.js';

/** The first byte of each standby's key in the state database. */
const STANDBY_PREFIX = 0x05;
const MACHINES_PREFIX = 0x06;
/** Exclusive. */
export const STANDBY_TABLE_END = 0x07;

const ROW_VERSION = 1;
export const MAX_STANDBYS = 10_000;
/** Machines with a history. Beyond this limit, the one that changed longest ago is deleted. */
const MAX_MACHINES = 1000;

export type StandbyOutcome =
  | { readonly ok: true }
  | { readonly ok: false; readonly reason: 'full' | 'unknown-standby' | 'reserved' | 'other-token' };

const DONE: StandbyOutcome = { ok: true };

interface MachineHistory {
  readonly drained: boolean;
  readonly failedActivations: number;
  /** It became a voter after its last activation. */
  readonly voted: boolean;
  /** The name that it had when it was removed. Missing if it had none, and before cluster version 5. */
  readonly name?: string;
}

const NO_HISTORY: MachineHistory = { drained: false, failedActivations: 0, voted: false };

export class StandbyTable {
  readonly #standbys = new Map<string, StandbyRecord>();
  /** Registrations by peer URLs: each machine has one. */
  readonly #byUrls = new Map<string, string>();
  /** By peer URLs, in the order of their last change. */
  readonly #machines = new Map<string, MachineHistory>();
  /** Registrations whose rows differ from the database. */
  #dirty = new Set<string>();
  /** Cached, since there may be thousands, and every plan lists them. */
  #sorted: readonly StandbyRecord[] | null = null;
  #machinesDirty = false;
  /** By registration, for present members. Not stored and not replicated, so no command may depend on it. */
  readonly #formerNames = new Map<string, string>();

  get size(): number {
    return this.#standbys.size;
  }

  get(registration: string): StandbyRecord | undefined {
    return this.#standbys.get(registration);
  }

  /** The name that a member had as a standby, if this table has applied its activation since it was loaded. */
  formerName(registration: string): string | undefined {
    return this.#formerNames.get(registration);
  }

  /** The standby with exactly these peer URLs. */
  at(peerUrls: readonly string[]): StandbyRecord | undefined {
    return this.#standbys.get(this.#byUrls.get(machineKey(peerUrls)) ?? '');
  }

  /** Ascending by registration. */
  list(): readonly StandbyRecord[] {
    this.#sorted ??= [...this.#standbys.values()].sort((a, b) => (a.registration < b.registration ? -1 : 1));
    return this.#sorted;
  }

  /** Skips standbys that are members or have a peer URL of a member, and those beyond `MAX_STANDBYS`. */
  register({ standbys }: RegisterStandbys, members: MemberTable): StandbyOutcome {
    const taken = new Set(members.list().flatMap(({ peerUrls, registration }) => [registration, ...peerUrls]));
    let outcome = DONE;
    for (const report of standbys) {
      const known = this.#standbys.get(report.registration);
      if (taken.has(report.registration) || report.peerUrls.some((url) => taken.has(url))) continue;
      const earlier = this.#byUrls.get(machineKey(report.peerUrls));
      if (earlier !== undefined && earlier !== report.registration) this.#remove(earlier);
      if (known === undefined && this.#standbys.size >= MAX_STANDBYS) outcome = { ok: false, reason: 'full' };
      else this.#put({ ...this.#historyOf(report), reservation: known?.reservation ?? null, ...report });
    }
    return outcome;
  }

  forget({ registrations }: ForgetStandbys): StandbyOutcome {
    for (const registration of registrations) this.#remove(registration);
    return DONE;
  }

  reserve({ registration, ...reservation }: ReserveStandby): StandbyOutcome {
    const known = this.#standbys.get(registration);
    if (known === undefined) return { ok: false, reason: 'unknown-standby' };
    // A reservation by the leader of an earlier term is void.
    if (known.reservation !== null && known.reservation.term >= reservation.term)
      return { ok: false, reason: 'reserved' };
    this.#put({ ...known, reservation });
    return DONE;
  }

  release({ registration, token }: ReleaseStandby): StandbyOutcome {
    const known = this.#standbys.get(registration);
    if (known === undefined) return { ok: false, reason: 'unknown-standby' };
    if (known.reservation?.token !== token) return { ok: false, reason: 'other-token' };
    this.#put({ ...known, reservation: null });
    return DONE;
  }

  /** Why this standby may not become a member with this token; null if it may. */
  refuseActivation(registration: string, token: number): string | null {
    const known = this.#standbys.get(registration);
    if (known === undefined) return `standby ${registration} is not registered`;
    if (known.reservation?.token !== token) return `standby ${registration} is not reserved with token ${token}`;
    return known.standbyOnly ? `standby ${registration} is never to be a member` : null;
  }

  /** Removes these machines from the registry. */
  becameMembers(members: readonly MemberRecord[]): void {
    for (const { registration, peerUrls } of members) {
      const name = this.#standbys.get(registration)?.name;
      if (name !== undefined) this.#formerNames.set(registration, name);
      this.#remove(registration);
      this.#remove(this.#byUrls.get(machineKey(peerUrls)) ?? '');
      // A member without a registration was added by an operator, which clears its history.
      if (registration === '') this.#setHistory(machineKey(peerUrls), NO_HISTORY);
    }
  }

  /** An activated standby that becomes a voter has its failed activations cleared. */
  memberPromoted({ registration, peerUrls }: MemberRecord): void {
    if (registration !== '') this.#setHistory(machineKey(peerUrls), { ...NO_HISTORY, voted: true });
  }

  /** `withdrawn`: an operator removes the machine for good. `unwanted`: its activation does not count as failed. */
  memberRemoved({ registration, peerUrls }: MemberRecord, withdrawn: boolean, unwanted = false): void {
    this.#formerNames.delete(registration);
    const key = machineKey(peerUrls);
    const past = this.#machines.get(key) ?? NO_HISTORY;
    const failed = registration !== '' && !past.voted && !unwanted ? 1 : 0;
    this.#setHistory(key, {
      drained: past.drained || withdrawn,
      failedActivations: past.failedActivations + failed,
      voted: false,
    });
  }

  /** Ties the history at this member's peer URLs to its name. */
  nameHistory({ name, peerUrls }: MemberRecord): void {
    const key = machineKey(peerUrls);
    const past = this.#machines.get(key);
    if (past !== undefined && name !== '') this.#setHistory(key, { ...past, name });
  }

  /** Deletes the history at this standby's peer URLs if it belongs to a machine with another name. */
  clearForeignHistory({ name, peerUrls }: StandbyReportRecord): void {
    const key = machineKey(peerUrls);
    if ((this.#machines.get(key)?.name ?? name) !== name) this.#setHistory(key, NO_HISTORY);
  }

  /** An independent table on which changes can be tried. It must not be stored. */
  copy(): StandbyTable {
    const copy = new StandbyTable();
    for (const [registration, record] of this.#standbys) copy.#standbys.set(registration, record);
    for (const [urls, registration] of this.#byUrls) copy.#byUrls.set(urls, registration);
    for (const [urls, history] of this.#machines) copy.#machines.set(urls, history);
    return copy;
  }

  /** Rows changed since the last call, for the next flush. */
  takeWrites(): StoreWrite[] {
    const writes = [...this.#dirty].map((registration): StoreWrite => {
      const record = this.#standbys.get(registration);
      const key = rowKey(registration);
      return record === undefined
        ? { type: 'del', key }
        : { type: 'put', key, value: withVersion(ROW_VERSION, record) };
    });
    if (this.#machinesDirty) {
      const value = withVersion(ROW_VERSION, [...this.#machines]);
      writes.push({ type: 'put', key: new Uint8Array([MACHINES_PREFIX]), value });
    }
    this.#dirty = new Set();
    this.#machinesDirty = false;
    return writes;
  }

  /** Loads a row from the database. */
  load({ key, value }: StoreRecord): void {
    const content = readVersioned(value, ROW_VERSION, 'row of the standby registry');
    if (key[0] === MACHINES_PREFIX) {
      for (const [machine, past] of content as [string, MachineHistory][]) this.#machines.set(machine, past);
    } else {
      const record = content as StandbyRecord;
      this.#standbys.set(record.registration, record);
      this.#sorted = null;
      this.#byUrls.set(machineKey(record.peerUrls), record.registration);
    }
  }

  #historyOf({ peerUrls }: StandbyReportRecord): Pick<StandbyRecord, 'drained' | 'failedActivations'> {
    const { drained, failedActivations } = this.#machines.get(machineKey(peerUrls)) ?? NO_HISTORY;
    return { drained, failedActivations };
  }

  #setHistory(key: string, past: MachineHistory): void {
    const known = this.#machines.delete(key);
    const hasHistory = past.drained || past.failedActivations > 0 || past.voted;
    if (hasHistory) this.#machines.set(key, past);
    const [oldest] = this.#machines.keys();
    if (this.#machines.size > MAX_MACHINES && oldest !== undefined) this.#machines.delete(oldest);
    this.#machinesDirty ||= known || hasHistory;
  }

  #put(record: StandbyRecord): void {
    this.#remove(record.registration);
    this.#standbys.set(record.registration, record);
    this.#sorted = null;
    this.#byUrls.set(machineKey(record.peerUrls), record.registration);
    this.#dirty.add(record.registration);
  }

  #remove(registration: string): void {
    const known = this.#standbys.get(registration);
    if (known === undefined) return;
    this.#standbys.delete(registration);
    this.#sorted = null;
    this.#byUrls.delete(machineKey(known.peerUrls));
    this.#dirty.add(registration);
  }
}

function machineKey(peerUrls: readonly string[]): string {
  return [...peerUrls].sort().join();
}

function rowKey(registration: string): Uint8Array {
  return Buffer.concat([new Uint8Array([STANDBY_PREFIX]), Buffer.from(registration, 'hex')]);
}
