/** When the certificates end that this process uses. They are those in memory: files that cannot be used do not count. */
import type { TlsCertificates } from '@understudy/rpc-server';
import type { Registry } from 'prom-client';
import { Scraped } from './scraped.js';

interface Port {
  /** Null without TLS. */
  readonly certificates: TlsCertificates | null;
}

export function certificateRegistry(...ports: readonly Port[]): Registry {
  const scraped = new Scraped();
  scraped.gauges(
    'understudy_certificate_expiry_timestamp_seconds',
    'When the certificate in use expires, in Unix time, by "flag". In a CA file, the last one to expire counts.',
    ['flag'],
    () =>
      ports
        .flatMap(({ certificates }) => [...(certificates?.expiresAtMs ?? [])])
        .map(([flag, atMs]) => [{ flag }, atMs / 1000]),
  );
  return scraped.registry;
}
