/**
 * `--auto-tls` and `--peer-auto-tls`: a certificate that this process makes for itself. It encrypts, but does not
 * authenticate the other side. It is kept until its last hour, so that clients may trust the file.
 */
import { X509Certificate } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { certificateMaker } from './certificate-maker.js';

export interface SelfSigned {
  /** Host names and IP addresses, without brackets. For `0.0.0.0` and `::`, every address of this machine. */
  readonly hosts: readonly string[];
  readonly validityYears: number;
}

const YEAR_MS = 365 * 86_400_000;
/** Clients that trust a copy of the file reject its successor, so the certificate is replaced late. */
export const RENEW_BEFORE_MS = 3_600_000;

/** Makes both files, unless there are some that stay valid for a while. Returns whether it did. */
export async function ensureSelfSigned(certFile: string, keyFile: string, options: SelfSigned): Promise<boolean> {
  if (await isValid(certFile, keyFile)) return false;
  const make = await certificateMaker();
  const { cert, key } = make({
    hosts: options.hosts,
    usages: ['ca', 'server', 'client'],
    lifetimeMs: options.validityYears * YEAR_MS,
  });
  for (const file of [certFile, keyFile]) await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(keyFile, key, { mode: 0o600 });
  await writeFile(certFile, cert);
  return true;
}

async function isValid(certFile: string, keyFile: string): Promise<boolean> {
  try {
    await readFile(keyFile);
    return Date.parse(new X509Certificate(await readFile(certFile)).validTo) > Date.now() + RENEW_BEFORE_MS;
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    // A file that cannot be read may be valid, and clients may trust it.
    if (syscall !== undefined && code !== 'ENOENT') throw error;
    // The file is missing, or incomplete after a crash: it is made again.
    return false;
  }
}
