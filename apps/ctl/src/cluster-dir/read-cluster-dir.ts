// Reads what `ctl` needs of a cluster folder. The server checks the rest of its settings.
import { join, resolve } from 'node:path';
import type { ConfigError } from '@understudy/data-dir';
import { CLUSTER_FILES, parseHost } from '@understudy/data-dir/internal/cluster-dir';
import { type KeyPair, readKeyPair, readSmallTextFile } from '@understudy/text-files';
import { badArgs } from '../exit-code.js';

const MAX_BYTES = 256 * 1024;

/** Secrets are read only when they are used. @throws CtlError, as do the methods of the result */
export async function readClusterDir(folder: string) {
  const { readYaml } = await import('@understudy/data-dir/internal/yaml-file');
  const file = join(folder, CLUSTER_FILES.settings);
  const { content } = reading(() => readYaml(file, (detail) => new Error(detail)));
  // As in etcd's files, the settings of the client port may be in a section.
  const settings: Record<string, unknown> = {
    ...Object(content),
    ...Object(Object(content)['client-transport-security']),
  };
  const setting = (name: string): string => [settings[name] ?? []].flat().join();
  const pathOf = (name: string): string => setting(name) && resolve(folder, setting(name));
  const caFile = join(folder, CLUSTER_FILES.caCert);
  const passwordFile = pathOf('initial-root-password-file');
  const readCa = (): KeyPair => reading(() => readKeyPair(caFile, join(folder, CLUSTER_FILES.caKey)));
  return {
    file,
    caFile,
    passwordFile,
    settings,
    /** The values of the settings that name a file, as they are written. */
    namedFiles: Object.entries({ ...settings, ...Object(settings['peer-transport-security']) }).flatMap(
      ([name, value]) => (name.endsWith('-file') ? String(value) : []),
    ),
    /** The text of any setting; empty if there is none. */
    setting,
    machines: reading(() => hostList(setting('machines')), `${file}: machines: `),
    dataDir: setting('data-dir'),
    backupUrl: setting('backup-url'),
    backupKeyFile: pathOf('backup-key-file'),
    requiresCertificates: setting('trusted-ca-file') !== '',
    password: (): string => reading(() => readSmallTextFile(passwordFile, MAX_BYTES)).replace(/\n+$/, ''),
    caKey: (): string => readCa().key,
    /** The certificate names no host, so the peer port refuses it. */
    async clientCertificate(commonName: string, lifetimeMs: number): Promise<KeyPair> {
      const issuer = readCa();
      const make = await (await import('@understudy/rpc-server/internal')).certificateMaker();
      return make({ commonName, usages: ['client'], lifetimeMs, issuer });
    },
  };
}

/** @throws Error unless the text has at least one host, and nothing else */
export function hostList(text: string): string[] {
  const entries = text.split(',').filter((entry) => entry.trim() !== '');
  if (entries.length === 0) throw new Error('no host is listed');
  return entries.map(parseHost);
}

function reading<T>(read: () => T, place = ''): T {
  try {
    return read();
  } catch (error) {
    const { detail, message } = error as ConfigError;
    const [cause] = (detail ?? message).split('\n');
    throw badArgs(
      `--cluster-dir: ${place}${cause}; this must be a complete copy of the folder that "ctl init" has made, which you can read`,
    );
  }
}
