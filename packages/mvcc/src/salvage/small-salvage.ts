/** Keeps what is left of leases, users, roles and alarms. A lost record must not open a cluster to everybody unnoticed. */
import { compareBytes, type StoreRecord } from '@understudy/store';
import type { AuthRecord } from '../auth/auth-record.js';
import { ROOT, SETTINGS } from '../auth/auth-state.js';
import { kindOfKey, namedKey } from '../records/record-key.js';
import { RecordKind } from '../records/records-sum.js';
import { encodeRow } from '../records/state-record.js';

/** Above any real auth revision, so that no earlier token is valid. */
const NEW_AUTH_REVISION = 2 ** 40;

export interface LostRecord {
  readonly kind: 'lease' | 'user' | 'role';
  /** The id of a lease, big-endian; else the name. */
  readonly name: Uint8Array;
}

export class SmallSalvage {
  readonly lost: LostRecord[] = [];
  private readonly intact: StoreRecord[] = [];

  constructor(private readonly prefix: number) {}

  add(record: StoreRecord, isIntact: boolean): void {
    const kind = (['lease', 'user', 'role'] as const).find((name) => RecordKind[name] === kindOfKey(record.key));
    if (isIntact) this.intact.push(record);
    else if (kind !== undefined) this.lost.push({ kind, name: record.key.subarray(2) });
  }

  /** If the setting is lost, authentication is enabled. Without root nobody could administer it, so it is disabled. */
  records(): StoreRecord[] {
    const key = namedKey(this.prefix, RecordKind.auth, SETTINGS);
    const has = (wanted: Uint8Array): boolean => this.intact.some((record) => compareBytes(record.key, wanted) === 0);
    const hasRoot = has(namedKey(this.prefix, RecordKind.user, ROOT));
    if (hasRoot === has(key)) return this.intact;
    const settings: AuthRecord = { enabled: hasRoot, revision: NEW_AUTH_REVISION, enabledSince: NEW_AUTH_REVISION };
    const others = this.intact.filter((record) => compareBytes(record.key, key) !== 0);
    return [...others, { key, value: encodeRow(SETTINGS, settings) }];
  }
}
