/** Settings that are valid, but probably not what the operator meant. */
import { constants, readFile, stat } from 'node:fs/promises';
import { usesTls } from '../net/address-kinds.js';
import { addressWarnings } from './address-warnings.js';
import { LIST_HEADER, lacksListHeader } from './cluster-secret.js';
import type { Config } from './config.js';

interface ConfigWarning {
  readonly code: string;
  readonly text: string;
}

/** Never rejects. */
export async function configWarnings(config: Config): Promise<ConfigWarning[]> {
  return [
    ...secretWarnings(config),
    ...tlsWarnings(config),
    ...(await folderWarnings(config)),
    ...(await addressWarnings(config)),
  ];
}

async function folderWarnings({ clusterDir }: Config): Promise<ConfigWarning[]> {
  if (clusterDir === undefined) return [];
  const { caFile, secretFiles } = clusterDir;
  const warnings: ConfigWarning[] = [];
  for (const file of secretFiles) {
    if (!(await isReadableByAll(file))) continue;
    warnings.push({
      code: 'readable-secret',
      text: `${file} is a secret, but its mode lets every user read it; change the mode to 600`,
    });
  }
  if ((await readFile(caFile, 'utf8').catch(() => '')).includes('----------BEGIN')) {
    warnings.push({
      code: 'joined-certificates',
      text: `a certificate in ${caFile} begins on the last line of another, so etcdctl and other clients trust neither; put a line break between them`,
    });
  }
  return warnings;
}

/** Windows has no such mode. */
async function isReadableByAll(file: string): Promise<boolean> {
  const stats = await stat(file).catch(() => null);
  return process.platform !== 'win32' && stats?.isFile() === true && (stats.mode & constants.S_IROTH) !== 0;
}

/** A certificate alone encrypts no port: its URL must have https. */
export function* tlsWarnings(config: Config): Generator<ConfigWarning> {
  const ports = [
    { callers: 'clients', flag: '--listen-client-urls', tls: config.clientTls, urls: config.listenClientUrls },
    { callers: 'peers', flag: '--listen-peer-urls', tls: config.peerTls, urls: config.listenPeerUrls },
  ];
  for (const { callers, flag, tls, urls } of ports) {
    if (tls === null || urls.some(usesTls)) continue;
    yield {
      code: 'unencrypted-port',
      text: `this machine has a certificate for ${callers}, but serves them without TLS at ${urls.join(',')}; give ${flag} an https URL`,
    };
  }
}

export function* secretWarnings({
  clusterSecret,
  initialRootPassword,
}: Pick<Config, 'clusterSecret' | 'initialRootPassword'>): Generator<ConfigWarning> {
  if (clusterSecret && lacksListHeader(clusterSecret)) {
    yield {
      code: 'multiline-secret',
      text: `--cluster-secret-file: all lines are one secret; a list of secrets begins with "${LIST_HEADER}"`,
    };
  }
  if (initialRootPassword && initialRootPassword !== initialRootPassword.trim()) {
    yield {
      code: 'padded-password',
      text: '--initial-root-password-file: the line begins or ends with white space, which is part of the password',
    };
  }
}
