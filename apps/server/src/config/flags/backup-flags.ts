/** Flags for continuous backups. */
import { type FlagGroup, INTERVAL_RANGE_MS } from './flag.js';

export const BACKUP_FLAGS: FlagGroup = {
  heading: 'Backups',
  flags: [
    {
      name: 'backup-url',
      kind: 'text',
      value: 'url',
      own: true,
      indirect: true,
      help: 'where backups go: file:///DIRECTORY, or s3://BUCKET/PREFIX with the parameters endpoint, region, path-style and timeout',
    },
    {
      name: 'backup-interval',
      kind: 'duration',
      value: 'duration',
      own: true,
      range: INTERVAL_RANGE_MS,
      default: 10_000,
      indirect: true,
      help: 'how often the changes are uploaded',
    },
    {
      name: 'backup-full-interval',
      kind: 'duration',
      value: 'duration',
      own: true,
      range: [1000, Number.MAX_SAFE_INTEGER],
      default: 12 * 3_600_000,
      indirect: true,
      help: 'how often a full backup is made',
    },
    {
      name: 'backup-retention',
      kind: 'duration',
      value: 'duration',
      own: true,
      range: [1000, Number.MAX_SAFE_INTEGER],
      default: 168 * 3_600_000,
      indirect: true,
      help: 'how long each state can be restored; the last good chain is never deleted',
    },
    {
      name: 'backup-key-file',
      kind: 'text',
      value: 'file',
      own: true,
      indirect: true,
      help: 'encryption keys, 64 hexadecimal digits per line: the first encrypts backups, and all can decrypt',
    },
    {
      name: 'backup-restore',
      kind: 'text',
      value: 'when',
      own: true,
      choices: ['never', 'always', 'if-any'],
      default: 'never',
      indirect: true,
      help: 'whether a cluster that this machine bootstraps starts from the newest backup: never, always, or if-any exists',
    },
  ],
};
