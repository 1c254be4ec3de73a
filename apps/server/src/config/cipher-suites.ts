/** `--cipher-suites`, by Go's names or OpenSSL's. */
import { getCiphers } from 'node:tls';
import { ConfigError } from '@understudy/data-dir';

/** The key exchange and the cipher in Go's name of a suite of TLS 1.2. Those of TLS 1.3 have one name in both. */
const GO_NAME = /^TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_(.+)$/;
const BROKEN = /RC4|3DES|DES-CBC3/;

/** OpenSSL's names, separated by colons; empty for its defaults. */
export function cipherSuites(names: readonly string[] = []): string {
  const known = new Set(getCiphers().map((cipher) => cipher.toUpperCase()));
  const suites = names.map((given) => {
    const suite = openSslName(given);
    if (known.has(suite.toUpperCase())) return suite;
    const why = BROKEN.test(given)
      ? 'is unsafe, since its cipher is broken; leave it out'
      : 'is not a known cipher suite';
    throw ConfigError.forFlag('cipher-suites', `"${given}" ${why}`);
  });
  return suites.join(':');
}

function openSslName(name: string): string {
  const [, exchange, cipher] = GO_NAME.exec(name) ?? [];
  if (cipher === undefined) return name;
  const short = cipher
    .replace('AES_', 'AES')
    .replace('_CBC', '')
    .replace(/(?<=POLY1305)_SHA256$/, '');
  return (exchange === 'RSA' ? short : `${exchange}_${short}`).replaceAll('_', '-');
}
