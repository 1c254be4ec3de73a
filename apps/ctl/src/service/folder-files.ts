// The files of the folder that is to be installed. It must be complete, and must not undo what is installed.
import type { X509Certificate } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_FILES } from '@understudy/data-dir/internal/cluster-dir';
import { readCertificates, readKeyPair, readSecretFile } from '@understudy/text-files';
import { fromFlag } from '../backups/archive-flags.js';
import { readClusterDir } from '../cluster-dir/read-cluster-dir.js';
import { BACKUP_KEY_FILE } from '../cluster-dir/settings-text.js';
import { CtlError, ExitCode } from '../exit-code.js';
import { INSTALLED_FOLDER } from './installer.js';
import { attempt } from './system.js';

export type Folder = Awaited<ReturnType<typeof readClusterDir>>;

const MAX_FILES = 100;
const MAX_FILE_BYTES = 16 * 1024 * 1024;

/** By their paths within `source`. @throws CtlError */
export async function folderFiles(
  source: string,
  folder: Folder,
  target = INSTALLED_FOLDER,
): Promise<Map<string, Buffer>> {
  const { readKeyFile } = await import('@understudy/backup');
  const keysIn = (file = ''): string[] =>
    file ? readKeyFile(file).map((key) => Buffer.from(key).toString('hex')) : [];
  const token = folder.setting('initial-cluster-token');
  const keys = fromFlag('cluster-dir', () => keysIn(folder.backupKeyFile));
  fromFlag('cluster-dir', () => signerOf(source));
  if (folder.passwordFile !== '') folder.password();
  if (token === '') throw refusal(`${folder.file} lacks the setting "initial-cluster-token"; copy the folder again`);

  // A damaged file cannot be compared, and the copy repairs it.
  const installed = await readClusterDir(target).catch(() => undefined);
  const installedToken = installed?.setting('initial-cluster-token');
  if (installedToken && installedToken !== token) {
    throw refusal(
      `${source} is the folder of another cluster: its initial-cluster-token is ${token}, and ${target} has ${installedToken}. Copy this cluster's folder again. To give this machine to the other cluster, stop the service, and move ${target} and the data away`,
    );
  }
  const outdated = `use a current copy. If you intend the change, make it in ${target} first`;
  if (bringsBackCa(source, target))
    throw refusal(`${source} would bring back an older CA than ${target} has; ${outdated}`);
  const keyFile = installed?.backupKeyFile ?? join(target, BACKUP_KEY_FILE);
  if (attempt(() => keysIn(keyFile))?.some((key) => !keys.includes(key))) {
    throw refusal(`${source} lacks a backup key that ${keyFile} has, and backups may need it; ${outdated}`);
  }
  return fromFlag('cluster-dir', () => readFiles(source));
}

/** In a replacement of the CA, these only become newer: the oldest CA that is trusted, the newest, and the one that signs. */
function bringsBackCa(source: string, target: string): boolean {
  const trustedIn = (folder: string) => attempt(() => readCertificates(join(folder, CLUSTER_FILES.caCert))) ?? [];
  const [installed, given] = [trustedIn(target), trustedIn(source)];
  // Of two CAs that were made in the same second, the newer was appended to the older.
  const byAge = (given.length > installed.length ? [...given, ...installed] : [...installed, ...given]).sort(
    (one, other) => Date.parse(one.validFrom) - Date.parse(other.validFrom),
  );
  const rank = (ca?: X509Certificate): number => byAge.findIndex((one) => one.fingerprint256 === ca?.fingerprint256);
  const goesBack = (pick: typeof Math.min): boolean => pick(...given.map(rank)) < pick(...installed.map(rank));
  const signsWithOlder = rank(signerOf(source)) < rank(attempt(() => signerOf(target)));
  return installed.length > 0 && (goesBack(Math.min) || goesBack(Math.max) || signsWithOlder);
}

function signerOf(folder: string): X509Certificate {
  return readKeyPair(join(folder, CLUSTER_FILES.caCert), join(folder, CLUSTER_FILES.caKey)).certificate;
}

/** Follows links. Leaves out hidden files and data directories. */
function readFiles(source: string, within = '', files = new Map<string, Buffer>()): Map<string, Buffer> {
  for (const name of readdirSync(join(source, within)).sort()) {
    if (name.startsWith('.') || name.endsWith('.understudy')) continue;
    const path = join(within, name);
    const found = statSync(join(source, path), { throwIfNoEntry: false });
    if (found?.isDirectory()) readFiles(source, path, files);
    if (found?.isFile()) files.set(path, readSecretFile(join(source, path), MAX_FILE_BYTES).bytes);
    if (files.size > MAX_FILES) throw new Error(`${source} has more than ${MAX_FILES} files; move unrelated ones away`);
  }
  return files;
}

function refusal(text: string): CtlError {
  return new CtlError(ExitCode.error, text);
}
