/** Settings that are valid, but probably not what the operator meant. */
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
  return [...secretWarnings(config), ...tlsWarnings(config), ...(await addressWarnings(config))];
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
