import { BackupError } from '../backup-error.js';

export interface BackupMakerOptions {
  /** How often the changes are uploaded. A disaster loses the writes of this time, and of one upload. Default 10 s. */
  readonly intervalMs?: number;
  /** How often a full backup is made. A restore reads one, and the changes since. Default 12 hours. */
  readonly fullIntervalMs?: number;
  /** How long each state can be restored. The last good chain is kept however old it is. Default 7 days. */
  readonly retentionMs?: number;
  /** Memory for changes that are not uploaded yet. Beyond it, they are read from the history. Default 64 MiB. */
  readonly bufferBytes?: number;
}

const HOUR_MS = 3_600_000;

/** Throws BackupError `invalid`. */
export function resolveOptions({
  intervalMs = 10_000,
  fullIntervalMs = 12 * HOUR_MS,
  retentionMs = 7 * 24 * HOUR_MS,
  bufferBytes = 64 * 1024 ** 2,
}: BackupMakerOptions): Required<BackupMakerOptions> {
  const options = { intervalMs, fullIntervalMs, retentionMs, bufferBytes };
  for (const [name, value] of Object.entries(options)) {
    if (!(Number.isFinite(value) && value > 0)) {
      throw new BackupError('invalid', `${name} must be a number above 0; it is ${value}`);
    }
  }
  return options;
}
