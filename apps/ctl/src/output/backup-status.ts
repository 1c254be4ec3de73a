// How the backups are going, in words.
import type { BackupStatus } from '@understudy/protocol';
import { formatDuration } from '../go-duration.js';

/** A backup is late after so many intervals. */
const LATE_INTERVALS = 6;

const ADVICE: Readonly<Record<string, readonly string[]>> = {
  'backup-missing': ['If they are gone for good, run "ctl backup reset" to start new ones.'],
  'backup-not-shared': ['Put the directory on a volume that all members mount, or use an s3: backup URL.'],
  'backup-unconfigured': ['If backups were turned off on purpose, run "ctl backup reset".'],
};

/** Empty if the cluster makes none. */
export function backupLines(status: BackupStatus | undefined): string[] {
  if (status?.enabled !== true) return [];
  const { url, memberName, revision, lastGoodMs, ageMs, intervalMs, fullRunning, error } = status;
  if (status.waiting && error === '') return [`Not started: ${status.waiting}. They will go to ${url}.`];
  const age = formatDuration(Math.round(ageMs / 1000) * 1000);
  const late = ageMs > LATE_INTERVALS * Math.max(intervalMs, 1000) ? 'LATE: ' : '';
  const last =
    lastGoodMs === 0 ? 'No good backup is known yet.' : `The last good backup is ${age} old, at revision ${revision}.`;
  const writer = memberName === '' ? 'No member writes backups' : `${memberName} writes backups`;
  const full = fullRunning ? ', and is making a full backup' : '';
  const advice = ADVICE[status.problem ?? ''] ?? [];
  return [`${late}${last} ${writer} to ${url}${full}.`, ...(error === '' ? [] : [`FAILING: ${error}`, ...advice])];
}
