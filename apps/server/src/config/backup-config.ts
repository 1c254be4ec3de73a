/** The flags for backups, checked as far as that needs no request to the store. */
import { BackupError, openStore, readKeyFile } from '@understudy/backup';
import { ConfigError } from '@understudy/data-dir';
import type { FilledOptions, Warn } from './defaults.js';

export interface BackupConfig {
  readonly url: string;
  /** The first encrypts. Empty without a key file. */
  readonly keys: readonly Uint8Array[];
  readonly intervalMs: number;
  readonly fullIntervalMs: number;
  readonly retentionMs: number;
  readonly restore: 'never' | 'always' | 'if-any';
}

/** Null without `--backup-url`. */
export function backupConfig(options: FilledOptions, warn: Warn): BackupConfig | null {
  const { backupUrl: url, backupKeyFile: keyFile, backupRestore: restore } = options;
  if (url === undefined) {
    if (restore !== 'never') throw ConfigError.forFlag('backup-restore', 'needs --backup-url');
    if (keyFile !== undefined) warn('--backup-key-file has no effect without --backup-url: no backups are made');
    return null;
  }
  checked('backup-url', () => openStore(url));
  return {
    url,
    keys: keyFile === undefined ? [] : checked('backup-key-file', () => readKeyFile(keyFile)),
    intervalMs: options.backupIntervalMs,
    fullIntervalMs: options.backupFullIntervalMs,
    retentionMs: options.backupRetentionMs,
    restore,
  };
}

function checked<T>(flag: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof BackupError ? ConfigError.forFlag(flag, error.message) : error;
  }
}
