/**
 * Carries a login by certificate over a forwarded connection. The forwarding machine sends the caller's chain, with an
 * HMAC over that chain and the keying material of its own TLS connection to the member (RFC 5705). Only the machines of the
 * cluster have the key, and the header is of no use on another connection. The member then applies its own rules to the chain.
 */
import { createHmac, timingSafeEqual, X509Certificate } from 'node:crypto';
import { type DetailedPeerCertificate, TLSSocket } from 'node:tls';
import type { CallerCertificate, CertificateLogin } from '../calls/service-table.js';
import { commonNameOf } from './certificate-names.js';
import { pathFault } from './certificate-path.js';
import type { TlsCertificates } from './tls-certificates.js';

export interface CertificateRelayDeps {
  /** Those of the client port. */
  readonly certificates: TlsCertificates;
  /** Secrets that only machines of the cluster have. The two machines need one in common. */
  readonly keys: () => readonly (Uint8Array | string)[];
  /** Tells an operator how to give two machines such a secret. */
  readonly keyAdvice: string;
  /** Why the member at this URL would take the caller for one without a login; null if it would not. */
  readonly refusalAt: (target: URL) => string | null;
}

/** It is sent once for each forwarded connection. If a client sets it, a standby does not pass it on. */
export const CHAIN_HEADER = 'understudy-caller-chain';

const LABEL = 'EXPERIMENTAL understudy caller chain';
const BINDING_BYTES = 32;
/** The headers of a request may have 16 KiB. A longer chain is cut, and is accepted only if the member has the rest. */
const MAX_CHAIN_CHARACTERS = 12 * 1024;
const MAX_REMEMBERED_CHAINS = 1000;

export class CertificateRelay {
  readonly #deps: CertificateRelayDeps;
  /** Encoded chains by the fingerprint of the client's certificate. A resumed session does not have its intermediates. */
  readonly #chains = new Map<string, string>();

  constructor(deps: CertificateRelayDeps) {
    this.#deps = deps;
  }

  /** The certificate of this client, for forwarding. Undefined unless it is verified and has a common name. */
  callerOf(socket: object): CallerCertificate | undefined {
    const { certificates, keys, refusalAt } = this.#deps;
    if (!(socket instanceof TLSSocket && socket.authorized) || certificates.files.trustedCaFile === '')
      return undefined;
    const certificate: DetailedPeerCertificate | null = socket.getPeerCertificate(true);
    if (certificate?.raw === undefined || commonNameOf(certificate) === undefined) return undefined;
    const chain = this.#chainOf(certificate, socket.isSessionReused());
    return {
      refusalAt,
      headerFor(member) {
        const binding = bindingOf(member);
        const proofs = binding === null ? [] : keys().map((key) => proofOf(key, binding, chain).toString('base64url'));
        return `${proofs.join('.')}:${chain}`;
      },
    };
  }

  /** The login that a request on this connection forwards. Undefined if it has none, or if certificates are no logins here. */
  loginIn(headers: Readonly<Record<string, unknown>>, socket: object): CertificateLogin | undefined {
    const header = headers[CHAIN_HEADER];
    if (typeof header !== 'string' || !this.#deps.certificates.files.clientCertAuth) return undefined;
    const [proofs = '', chain = ''] = header.split(':');
    const refused = (reason: string): CertificateLogin => ({
      loginRefusal: `the forwarded certificate is not accepted as a login: ${reason}`,
    });
    const binding = bindingOf(socket);
    if (binding === null) return refused('it was not forwarded over TLS; connect to a voter');
    if (!this.#isProven(proofs, binding, chain)) {
      return refused(`the forwarding machine has not proven itself; connect to a voter, or ${this.#deps.keyAdvice}`);
    }
    try {
      const sent = chain.split('.').map((one) => new X509Certificate(Buffer.from(one, 'base64url')));
      const fault = pathFault(sent, this.#deps.certificates.clientRules, Date.now());
      return fault === null ? { commonName: sent[0] && commonNameOf(sent[0].toLegacyObject()) } : refused(fault);
    } catch (error) {
      return refused(`it could not be verified: ${(error as Error).message}`);
    }
  }

  #isProven(proofs: string, binding: Buffer, chain: string): boolean {
    const given = proofs.split('.').map((proof) => Buffer.from(proof, 'base64url'));
    return this.#deps.keys().some((key) => {
      const expected = proofOf(key, binding, chain);
      return given.some((proof) => proof.length === expected.length && timingSafeEqual(proof, expected));
    });
  }

  #chainOf(certificate: DetailedPeerCertificate, isResumed: boolean): string {
    const { fingerprint256 } = certificate;
    const chain = (isResumed ? this.#chains.get(fingerprint256) : undefined) ?? encodeChain(certificate);
    this.#chains.delete(fingerprint256);
    this.#chains.set(fingerprint256, chain);
    const [oldest = ''] = this.#chains.keys();
    if (this.#chains.size > MAX_REMEMBERED_CHAINS) this.#chains.delete(oldest);
    return chain;
  }
}

/** Without the root, which is its own issuer: a member that trusts it has it. */
function encodeChain(certificate: DetailedPeerCertificate): string {
  let chain = '';
  for (let next: DetailedPeerCertificate | undefined = certificate; next !== undefined; next = next.issuerCertificate) {
    if (next !== certificate && next.issuerCertificate === next) break;
    const longer = `${chain}${chain && '.'}${next.raw.toString('base64url')}`;
    if (longer.length > MAX_CHAIN_CHARACTERS) break;
    chain = longer;
    if (next.issuerCertificate === next) break;
  }
  return chain;
}

/** The same on both ends of one TLS connection, and on no other. Null without TLS, or if it has closed. */
function bindingOf(socket: object): Buffer | null {
  if (!(socket instanceof TLSSocket) || socket.destroyed) return null;
  try {
    return socket.exportKeyingMaterial(BINDING_BYTES, LABEL, Buffer.from(CHAIN_HEADER));
  } catch {
    return null;
  }
}

function proofOf(key: Uint8Array | string, binding: Buffer, chain: string): Buffer {
  return createHmac('sha256', key).update(LABEL).update(binding).update(chain).digest();
}
