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

/** The backups from which a new cluster starts. */
export interface RestoreSource extends Pick<BackupConfig, 'url' | 'keys' | 'restore'> {
  readonly timeline?: number | undefined;
}

/** Null without `--backup-restore`. */
export function restoreSource(options: FilledOptions): RestoreSource | null {
  const { backupRestore: restore, backupRestoreUrl, backupRestoreTimeline: timeline } = options;
  if (restore === 'never') {
    if (backupRestoreUrl === undefined && timeline === undefined) return null;
    const flag = timeline === undefined ? 'backup-restore-url' : 'backup-restore-timeline';
    throw ConfigError.forFlag(flag, 'needs --backup-restore=always or if-any');
  }
  const url = backupRestoreUrl ?? options.backupUrl;
  if (url === undefined) throw ConfigError.forFlag('backup-restore', 'needs --backup-url or --backup-restore-url');
  if (backupRestoreUrl !== undefined) checked('backup-restore-url', () => openStore(url));
  return { url, keys: keysIn(options.backupKeyFile), restore, timeline };
}

/** Null without `--backup-url`. */
export function backupConfig(options: FilledOptions, warn: Warn): BackupConfig | null {
  const { backupUrl: url, backupKeyFile: keyFile, backupRestore: restore } = options;
  if (url === undefined) {
    // A cluster folder always has a key, so that backups are encrypted as soon as they get a URL.
    if (keyFile !== undefined && restore === 'never' && options.clusterDir === undefined)
      warn('--backup-key-file has no effect without --backup-url: no backups are made');
    return null;
  }
  checked('backup-url', () => openStore(url));
  return {
    url,
    keys: keysIn(keyFile),
    intervalMs: options.backupIntervalMs,
    fullIntervalMs: options.backupFullIntervalMs,
    retentionMs: options.backupRetentionMs,
    restore,
  };
}

function keysIn(keyFile: string | undefined): Uint8Array[] {
  return keyFile === undefined ? [] : checked('backup-key-file', () => readKeyFile(keyFile));
}

function checked<T>(flag: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof BackupError ? ConfigError.forFlag(flag, error.message) : error;
  }
}
