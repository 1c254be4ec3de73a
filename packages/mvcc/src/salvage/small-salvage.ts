/** Keeps what is left of leases, users, roles and alarms. A lost record must not open a cluster to everybody. */
import { compareBytes, type StoreRecord } from '@understudy/store';
import type { AuthRecord, UserRecord } from '../auth/auth-record.js';
import { ROOT, SETTINGS } from '../auth/auth-state.js';
import { kindOfKey, namedKey } from '../records/record-key.js';
import { RecordKind } from '../records/records-sum.js';
import { decodeRow, encodeRow } from '../records/state-record.js';

/** Above any real auth revision, so that no earlier token is valid. */
const NEW_AUTH_REVISION = 2 ** 40;
const ENABLED: AuthRecord = { enabled: true, revision: NEW_AUTH_REVISION, enabledSince: NEW_AUTH_REVISION };
/** No password matches until the host resets it. Root's entries in the log stay valid, so that they can be replayed. */
const LOCKED_ROOT: UserRecord = { name: ROOT, passwordHash: '', noPassword: false, roles: [ROOT], since: 0 };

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

  records(): StoreRecord[] {
    const settingsKey = namedKey(this.prefix, RecordKind.auth, SETTINGS);
    const rootKey = namedKey(this.prefix, RecordKind.user, ROOT);
    const records = [...this.intact];
    const stored = this.find(settingsKey);
    // The first user creates the settings, so they are lost if there is a user without them.
    const isEnabled = stored === undefined ? this.hasHadUsers() : (decodeRow(stored.value).value as AuthRecord).enabled;
    if (!isEnabled) return records;
    if (stored === undefined) records.push({ key: settingsKey, value: encodeRow(SETTINGS, ENABLED) });
    if (this.find(rootKey) === undefined) records.push({ key: rootKey, value: encodeRow(ROOT, LOCKED_ROOT) });
    return records;
  }

  private find(key: Uint8Array): StoreRecord | undefined {
    return this.intact.find((record) => compareBytes(record.key, key) === 0);
  }

  private hasHadUsers(): boolean {
    const isUser = ({ key }: StoreRecord): boolean => kindOfKey(key) === RecordKind.user;
    return this.intact.some(isUser) || this.lost.some(({ kind }) => kind === 'user');
  }
}
