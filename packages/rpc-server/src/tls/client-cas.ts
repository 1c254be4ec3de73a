/** Finds the CAs on which a port's clients depend. A file may also have CAs that nobody uses, whose expiry does no harm. */
import { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';
import { issuersOf } from './expiry.js';

/** A trusted CA may have any number of intermediates. */
const MAX_ISSUERS = 32;

export class ClientCas {
  /** By the name of its issuer, the certificate of the client that has connected last, in DER. */
  readonly #samples = new Map<string, Buffer>();
  /** Kept until a sample or the file changes, since signatures are verified to find it. */
  #found: { readonly trusted: readonly X509Certificate[]; readonly cas: readonly X509Certificate[] } | null = null;

  note({ issuer, raw }: PeerCertificate): void {
    const name = JSON.stringify(issuer);
    const sample = this.#samples.get(name);
    if (sample === undefined ? this.#samples.size >= MAX_ISSUERS : sample.equals(raw)) return;
    this.#samples.set(name, raw);
    this.#found = null;
  }

  among(trusted: readonly X509Certificate[]): readonly X509Certificate[] {
    if (this.#found?.trusted !== trusted) {
      const cas = [...this.#samples.values()].flatMap((raw) => issuersOf(new X509Certificate(raw), trusted));
      this.#found = { trusted, cas: [...new Set(cas)] };
    }
    return this.#found.cas;
  }
}
