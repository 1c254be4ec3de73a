/** The keys that encrypt backups. An object names its key by an id, so that keys can be changed. */
import { createHmac } from 'node:crypto';
import { readSecretFile } from '@understudy/text-files';
import { BackupError } from '../backup-error.js';

export const KEY_BYTES = 32;
export const KEY_ID_BYTES = 8;

const MAX_FILE_BYTES = 64 * 1024;
const HOW = 'make one with "openssl rand -hex 32"';

/**
 * Reads a key file: a key on each line, as 64 hexadecimal digits or in base64. Empty lines and those that begin with `#`
 * are skipped. Throws BackupError `invalid`.
 */
export function readKeyFile(path: string): Uint8Array[] {
  const keys = textOf(path)
    .split('\n')
    .flatMap((raw, at) => {
      const line = raw.trim();
      if (line === '' || line.startsWith('#')) return [];
      if (/^[\da-f]{64}$/i.test(line)) return Buffer.from(line, 'hex');
      if (/^[\w+/-]{43}=?$/.test(line)) return Buffer.from(line, 'base64');
      throw new BackupError('invalid', `line ${at + 1} of ${path} is not a key of ${KEY_BYTES} bytes; ${HOW}`);
    });
  if (keys.length === 0) throw new BackupError('invalid', `${path} has no key; ${HOW}`);
  return keys;
}

function textOf(path: string): string {
  try {
    const { bytes, text } = readSecretFile(path, MAX_FILE_BYTES);
    // The keys are ASCII, so comments may be in any code page.
    return text ?? bytes.toString();
  } catch (cause) {
    throw new BackupError('invalid', (cause as Error).message, { cause });
  }
}

/** Hexadecimal. It tells nothing about the key. */
export function keyIdOf(key: Uint8Array): string {
  return createHmac('sha256', key).update('understudy backup key id').digest().toString('hex', 0, KEY_ID_BYTES);
}
