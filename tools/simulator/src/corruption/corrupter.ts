/** Corrupts the state of a machine in place, but only records of which another machine has a good copy on its disk. */
import type { StoreRecord } from '@understudy/store';
import type { Machine } from '../machines/machine.js';
import type { Random } from '../random.js';
import { LogCorrupter } from './log-corrupter.js';
import type { CorruptionKind } from './plan.js';
import { isAppliedRecord, isVersion, StateOnDisk } from './state-on-disk.js';

const SECTOR_BYTES = 512;
const BLOCK_RECORDS = 8;

interface Harm {
  readonly victims: readonly StoreRecord[];
  apply(): void;
}

export class Corrupter {
  /** The records of each machine at its first corruption. Those that were deleted since can come back. */
  private readonly earlier = new Map<Machine, readonly StoreRecord[]>();
  private readonly logs = new LogCorrupter();

  constructor(private readonly machines: readonly Machine[]) {}

  /** False if there was nothing that could be corrupted. */
  corrupt(machine: Machine, kind: CorruptionKind, random: Random): boolean {
    if (kind === 'flip-log-write' || kind === 'lose-log-write') return this.logs.corrupt(machine, kind, random);
    const state = StateOnDisk.current(machine.files);
    if (state === null) return false;
    if (!this.earlier.has(machine)) this.earlier.set(machine, state.medium.view());
    const harm = this.choose(machine, state, kind, random);
    const others = this.machines.flatMap((other) =>
      other === machine ? [] : (StateOnDisk.current(other.files) ?? []),
    );
    const hasCopy = ({ key }: StoreRecord): boolean => {
      const own = state.intact(key);
      return own === undefined || others.some((other) => Buffer.from(other.intact(key) ?? []).equals(own));
    };
    if (harm === null || !harm.victims.every(hasCopy)) return false;
    if (this.logs.needsAppliedRecord(machine) && harm.victims.some(isAppliedRecord)) return false;
    harm.apply();
    return true;
  }

  private choose(machine: Machine, state: StateOnDisk, kind: CorruptionKind, random: Random): Harm | null {
    const { medium } = state;
    const versions = medium.view().filter(isVersion);
    const small = medium.view().filter((record) => !isVersion(record));
    const change = (
      among: readonly StoreRecord[],
      count: number,
      to: (value: Uint8Array) => Uint8Array | null,
    ): Harm | null => {
      const victims = among.slice(random.below(among.length)).slice(0, count);
      const apply = (): void => {
        for (const { key, value } of victims) medium.damage(key, to(value));
      };
      return victims.length === 0 ? null : { victims, apply };
    };
    const flipped = (value: Uint8Array): Uint8Array => flip(Uint8Array.from(value), random.below(value.length), random);
    switch (kind) {
      case 'flip-record':
        return change(versions, 1, flipped);
      case 'flip-small-record':
        return change(small, 1, flipped);
      case 'lose-records':
        return change(versions, random.integer(1, BLOCK_RECORDS), () => null);
      case 'lose-small-record':
        return change(small, 1, () => null);
      case 'revive-record': {
        const deleted = this.earlier.get(machine)?.filter(({ key }) => medium.get(key) === undefined) ?? [];
        return versions.length === 0 ? null : change(deleted, 1, (value) => value);
      }
      case 'refuse-writes':
        return machine.peer === null ? null : { victims: [], apply: () => machine.drive.corruptStores.add(medium) };
      default:
        return inValueFile(state, kind, random);
    }
  }
}

function inValueFile(state: StateOnDisk, kind: CorruptionKind, random: Random): Harm | null {
  const placed = state.medium.view().flatMap((record) => {
    const place = state.placeOf(record);
    return place === null || place.end > place.file.content.length ? [] : { ...record, ...place };
  });
  if (placed.length === 0) return null;
  const { file, at, end } = random.pick(placed);
  const from = at + random.below(end - at);
  const to = kind === 'truncate-file' ? file.content.length : from + (kind === 'zero-sector' ? SECTOR_BYTES : 1);
  const apply = (): void => {
    if (kind === 'truncate-file') file.content = file.content.slice(0, from);
    else if (kind === 'zero-sector') file.content.fill(0, from, to);
    else flip(file.content, from, random);
    file.sync();
  };
  return { victims: placed.filter((other) => other.file === file && other.at < to && other.end > from), apply };
}

function flip(bytes: Uint8Array, at: number, random: Random): Uint8Array {
  bytes[at] = (bytes[at] as number) ^ (1 << random.below(8));
  return bytes;
}
