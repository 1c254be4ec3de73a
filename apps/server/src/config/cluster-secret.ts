/** `--cluster-secret-file`: the secret with which a new machine proves that it belongs to the cluster. */
import { readFileSync, statSync } from 'node:fs';
import { ConfigError } from '@understudy/data-dir';

/** A captured proof allows an offline brute-force attack, so the secret must be long. */
const MIN_BYTES = 16;
const MAX_BYTES = 4096;

/** Null without the flag. A byte-order mark and white space at the ends are left out, since editors and shells add them. */
export function clusterSecret(file: string | undefined): Uint8Array | null {
  if (file === undefined) return null;
  const trimmed = read(file)
    .toString('latin1')
    .replace(/^(\xef\xbb\xbf)?[ \t\r\n]*|[ \t\r\n]+$/g, '');
  if (trimmed.length >= MIN_BYTES) return Buffer.from(trimmed, 'latin1');
  throw refused(
    `${file} has ${trimmed.length} bytes, and a secret needs ${MIN_BYTES}; make one with "openssl rand -base64 32"`,
  );
}

function read(file: string): Buffer {
  try {
    const stat = statSync(file);
    if (stat.isFile() && stat.size <= MAX_BYTES) return readFileSync(file);
  } catch (error) {
    throw refused(`${file} cannot be read: ${(error as Error).message}`);
  }
  throw refused(`${file} is not a file of at most ${MAX_BYTES} bytes`);
}

function refused(text: string): ConfigError {
  return ConfigError.forFlag('cluster-secret-file', text);
}
