/** Users, roles and the policy. They make no events, so a change is noticed by comparing two versions. */
import type { UserRecord } from '@understudy/mvcc';
import type { Policy, RecordWriter } from '../format/records.js';
import type { BackupSource } from './backup-source.js';

export interface SettingsVersion {
  readonly authEnabled: boolean;
  readonly authRevision: number;
  readonly policy: Policy | null;
}

export function settingsVersion({ mvcc: { auth }, policy }: BackupSource): SettingsVersion {
  return { authEnabled: auth.enabled, authRevision: auth.revision, policy };
}

export function hasVersion({ mvcc: { auth }, policy }: BackupSource, version: SettingsVersion): boolean {
  return auth.revision === version.authRevision && auth.enabled === version.authEnabled && policy === version.policy;
}

export function writeSettings(writer: RecordWriter, { mvcc: { auth }, policy }: BackupSource): void {
  const users = auth.userNames().map((name) => {
    const { passwordHash, noPassword, roles } = auth.user(name) as UserRecord;
    return { name, passwordHash, noPassword, roles };
  });
  const roles = auth.roleNames().map((name) => ({ name, permissions: auth.permissions(name) ?? [] }));
  writer.access({ authEnabled: auth.enabled, authRevision: auth.revision, users, roles });
  writer.policy(policy);
}
