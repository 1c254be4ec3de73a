/** Reads a member's state from its files, without the server. */
import { verifyRecord } from '@understudy/mvcc';
import { crc32c, type StoreRecord } from '@understudy/store';
import { MemoryFile, type MemoryFiles, MemoryMedium } from '@understudy/store/testing';
import { currentPath, STATES } from '../lives/member-files.js';

const APPLIED_KEY = Uint8Array.of(1);
const MVCC_PREFIX = 0x10;
const VERSION_KIND = 3;

export interface ValuePlace {
  readonly file: MemoryFile;
  readonly at: number;
  readonly end: number;
}

export function isVersion({ key }: StoreRecord): boolean {
  return key[0] === MVCC_PREFIX && key[1] === VERSION_KIND;
}

export function isAppliedRecord({ key }: StoreRecord): boolean {
  return key[0] === APPLIED_KEY[0];
}

export class StateOnDisk {
  /** The state in use; null while it is being made. */
  static current(files: MemoryFiles): StateOnDisk | null {
    return StateOnDisk.all(files).find(({ path }) => path === currentPath(files)) ?? null;
  }

  /** Also those that are set aside or being built. */
  static all(files: MemoryFiles): StateOnDisk[] {
    return files.names(STATES).flatMap((name) => {
      const medium = files.get(`${STATES}/${name}`);
      return medium instanceof MemoryMedium ? new StateOnDisk(files, `${STATES}/${name}`, medium) : [];
    });
  }

  private constructor(
    private readonly files: MemoryFiles,
    private readonly path: string,
    readonly medium: MemoryMedium,
  ) {}

  /** Null if the record is missing or corrupt. */
  get applied(): { readonly index: number; readonly tablesSum: { readonly sum: number } } | null {
    const bytes = Buffer.from(this.medium.get(APPLIED_KEY) ?? []);
    const isIntact = bytes.length > 4 && crc32c(bytes.subarray(0, -4)) === bytes.readUInt32LE(bytes.length - 4);
    return isIntact ? JSON.parse(bytes.subarray(1, -4).toString()) : null;
  }

  /** Null unless the record is a pointer into a file that exists. */
  placeOf({ value }: StoreRecord): ValuePlace | null {
    if (value.length !== 15 || value[0] !== 0xff) return null;
    const pointer = Buffer.from(value);
    const file = this.files.get(`${this.path}/${String(pointer.readUIntBE(1, 6)).padStart(6, '0')}.values`);
    const at = pointer.readUInt32BE(7);
    return file instanceof MemoryFile ? { file, at, end: at + pointer.readUInt32BE(11) } : null;
  }

  /** Undefined if the record is missing, or fails its checksum. */
  intact(key: Uint8Array): Uint8Array | undefined {
    const stored = this.medium.get(key);
    if (stored === undefined || key[0] !== MVCC_PREFIX) return stored;
    const place = this.placeOf({ key, value: stored });
    const value = place === null ? stored : place.file.content.subarray(place.at, place.end);
    return verifyRecord(key, value) === null ? value : undefined;
  }

  /** The server's own tables count as one record, since only their sum can verify them. */
  get corruptRecords(): number {
    const records = this.medium.view();
    const rows = records.filter(({ key }) => key[0] !== MVCC_PREFIX && key[0] !== APPLIED_KEY[0]);
    const sum = rows.reduce((total, { key, value }) => (total + crc32c(value, crc32c(key))) >>> 0, 0);
    return (
      records.filter(({ key }) => this.intact(key) === undefined).length + Number(sum !== this.applied?.tablesSum.sum)
    );
  }

  /** Describes a difference of the key-value states; null if there is none. The tables may change for ever. */
  differenceFrom(other: StateOnDisk): string | null {
    for (const { key } of [...this.medium.view(), ...other.medium.view()]) {
      if (key[0] !== MVCC_PREFIX) continue;
      const [own, theirs] = [this, other].map((state) => Buffer.from(state.intact(key) ?? []).toString('latin1'));
      if (own !== theirs) return `record ${Buffer.from(key).toString('hex')} is ${JSON.stringify([own, theirs])}`;
    }
    return null;
  }
}
