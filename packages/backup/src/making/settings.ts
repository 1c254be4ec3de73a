/** Users, roles and the policy. They make no events, so a change is noticed by comparing two versions. */
import type { UserRecord } from '@understudy/mvcc';
import { digestOf } from '../format/digest.js';
import { type Policy, RecordWriter } from '../format/records.js';
import type { BackupSource } from './backup-source.js';

export interface Settings {
  readonly authEnabled: boolean;
  readonly authRevision: number;
  readonly policy: Policy | null;
  /** An access record and a policy record. */
  readonly records: Buffer;
}

/** The same on all members that have the same settings. */
export function settingsDigest({ mvcc: { auth }, policy }: BackupSource): string {
  return digestOf(JSON.stringify([auth.enabled, auth.revision, policy]));
}

export function hasVersion({ mvcc: { auth }, policy }: BackupSource, version: Settings): boolean {
  return auth.revision === version.authRevision && auth.enabled === version.authEnabled && policy === version.policy;
}

export function readSettings({ mvcc: { auth }, policy }: BackupSource): Settings {
  const writer = new RecordWriter();
  const users = auth.userNames().map((name) => {
    const { passwordHash, noPassword, roles } = auth.user(name) as UserRecord;
    return { name, passwordHash, noPassword, roles };
  });
  const roles = auth.roleNames().map((name) => ({ name, permissions: auth.permissions(name) ?? [] }));
  writer.access({ authEnabled: auth.enabled, authRevision: auth.revision, users, roles });
  writer.policy(policy);
  return { authEnabled: auth.enabled, authRevision: auth.revision, policy, records: Buffer.concat(writer.take()) };
}
