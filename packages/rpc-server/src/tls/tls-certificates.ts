/**
 * The certificate of this process, the CAs that it trusts, and the certificates that are revoked. Their files
 * are read at the start, and again when they change, so that certificates are renewed without a restart. If the new
 * files cannot be used, the old ones stay in use.
 */

import { constants } from 'node:crypto';
import {
  checkServerIdentity,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
  type SecureContextOptions,
  type Server,
  type TLSSocket,
} from 'node:tls';
import type { Logger } from '../calls/logger.js';
import { allowPartialTrustChain } from '../node/private-fields.js';
import { type CertificateRules, certificateFault } from './certificate-fault.js';
import { commonNameOf, isForHost } from './certificate-names.js';
import { ChangingFiles } from './changing-files.js';
import { ClientCas } from './client-cas.js';
import { ExpiryLog, endOf, expiryOf } from './expiry.js';
import { logFailedHandshakes } from './handshake-log.js';
import { type LoadedTls, loadTlsFiles, type TlsFiles } from './load-tls-files.js';
import { flagError, type PortError } from './port-error.js';
import { RefusalLog } from './refusal-log.js';
import { type RevocationList, readRevocationLists } from './revocation-list.js';
import { ensureSelfSigned, RENEW_BEFORE_MS } from './self-signed.js';
import { verifyClients } from './verify-clients.js';

/** How often the files are checked for changes, besides before each connection that a server accepts. */
const CHECK_INTERVAL_MS = 2000;
/** The pause after an attempt to renew a self-signed certificate. */
const RENEW_RETRY_MS = 60_000;
/** A certificate and its key are replaced one after the other, so they may differ for this long. */
const REPLACEMENT_MS = 5000;
/** The longest time for a handshake. */
const TLS_HANDSHAKE_TIMEOUT_MS = 10_000;

/** The TLS options for connections to other members; to be read for each connection, since they change. */
export interface DialTls {
  readonly cert: string;
  readonly key: string;
  readonly ca?: string;
  /** An intermediate in `ca` is trusted without its root. */
  readonly allowPartialTrustChain?: boolean;
  /** False with a certificate of our own making: the others have the same. */
  readonly rejectUnauthorized?: boolean;
  readonly minVersion?: SecureContextOptions['minVersion'];
  readonly maxVersion?: SecureContextOptions['maxVersion'];
  readonly checkServerIdentity?: typeof checkServerIdentity;
}

interface TlsServer {
  setSecureContext(options: SecureContextOptions): void;
  prependListener(event: 'secureConnection', listener: (socket: TLSSocket) => void): unknown;
}

export class TlsCertificates {
  readonly files: TlsFiles;
  readonly #prefix: '' | 'peer-';
  readonly #logger: Logger;
  readonly #servers: TlsServer[] = [];
  readonly #timer: NodeJS.Timeout;
  readonly #refusals: RefusalLog;
  readonly #loaded: ChangingFiles<LoadedTls>;
  readonly #revoked: ChangingFiles<readonly RevocationList[]>;
  readonly #dialContexts = new WeakMap<LoadedTls, SecureContext>();
  readonly #clientCas = new ClientCas();
  #nextRenewalAtMs = 0;
  /** The files whose last change could not be loaded: the flag at fault, and since when. */
  readonly #unusable = new Map<object, { readonly flag: string; readonly sinceMs: number }>();

  /**
   * Also makes the certificate, if this process signs it itself. Throws PortError if the files cannot be used. `prefix`
   * is the prefix of the flags in errors.
   */
  static async open(files: TlsFiles, prefix: '' | 'peer-', logger: Logger): Promise<TlsCertificates> {
    await makeSelfSigned(files, prefix, logger);
    return new TlsCertificates(files, prefix, logger);
  }

  /** As `open`, for files that exist. */
  constructor(files: TlsFiles, prefix: '' | 'peer-', logger: Logger, checkIntervalMs = CHECK_INTERVAL_MS) {
    const { certFile, keyFile, trustedCaFile, clientCertFile = '', clientKeyFile = '', crlFile = '' } = files;
    this.files = files;
    this.#prefix = prefix;
    this.#logger = logger;
    this.#refusals = new RefusalLog(logger);
    const names = [certFile, keyFile, trustedCaFile, clientCertFile, clientKeyFile, files.dialCaFile ?? ''];
    this.#loaded = new ChangingFiles(names, () => this.#load());
    this.#revoked = new ChangingFiles([crlFile], () => this.#readRevoked(crlFile));
    const expiryLog = new ExpiryLog(logger);
    this.#timer = setInterval(() => {
      this.#refresh();
      this.#renewSelfSigned();
      expiryLog.check(this.inUse.expiries, Date.now());
    }, checkIntervalMs);
    this.#timer.unref();
  }

  /** For `tls.createServer` and `https.createServer`; call `follow` so that the server also gets later certificates. */
  serverOptions() {
    const { trustedCaFile } = this.files;
    const needsClientCert = trustedCaFile !== '';
    return {
      ...this.#context(),
      handshakeTimeout: TLS_HANDSHAKE_TIMEOUT_MS,
      requestCert: needsClientCert,
      rejectUnauthorized: needsClientCert,
    };
  }

  /**
   * Applies renewed certificates, allowed names and CRLs to a server. A refused client is disconnected, and the log says
   * why. Add the server's connection listeners first: they then see only accepted clients.
   */
  follow(server: TlsServer): void {
    const events = server as Server;
    this.#servers.push(server);
    this.#trustIntermediates(server);
    events.prependListener('connection', () => this.#refresh());
    const needsClientCert = this.files.trustedCaFile !== '';
    logFailedHandshakes(events, this.#refusals, needsClientCert);
    if (!needsClientCert) return;
    server.prependListener('secureConnection', (socket) => this.#noteClient(socket));
    verifyClients(events, () => this.clientRules, this.#refusals);
  }

  /** Its properties are getters, so that each spread has the present certificates. */
  get dial(): DialTls {
    const loaded = this.#loaded;
    const { selfSigned, minVersion, maxVersion } = this.files;
    const own = {
      get cert() {
        return loaded.value.dialling.cert;
      },
      get key() {
        return loaded.value.dialling.key;
      },
      ...(selfSigned === undefined ? {} : { rejectUnauthorized: false }),
      ...(minVersion === undefined ? {} : { minVersion }),
      ...(maxVersion === undefined ? {} : { maxVersion }),
      ...(loaded.value.dialCa === null ? {} : { allowPartialTrustChain: true }),
      checkServerIdentity: this.#checkServer,
    };
    if (loaded.value.dialCa === null) return own;
    return Object.defineProperty(own, 'ca', { enumerable: true, get: () => loaded.value.dialCa ?? undefined });
  }

  /** `dial` as a context, the same until the certificates are renewed: making one takes longer than a handshake. */
  get dialContext(): SecureContext {
    const loaded = this.#loaded.value;
    const context = this.#dialContexts.get(loaded) ?? createSecureContext(this.dial);
    this.#dialContexts.set(loaded, context);
    return context;
  }

  /** By flag, such as `peer-cert-file`: when what is in use expires, in milliseconds of Unix time. */
  get expiresAtMs(): ReadonlyMap<string, number> {
    return this.#loaded.value.expiresAtMs;
  }

  /** What the files in use contain: the own certificate, the trusted CAs, their expiries, and the revocation lists. */
  get inUse(): Pick<LoadedTls, 'certificate' | 'trusted' | 'expiries'> & { revoked: readonly RevocationList[] } {
    const { certificate, trusted, expiries } = this.#loaded.value;
    const ofClients = this.#clientCas.among(trusted).map((ca) => expiryOf(ca, 'trusted-ca-file', true));
    return { certificate, trusted, expiries: [...expiries, ...ofClients], revoked: this.#revoked.value };
  }

  /** The flags whose files have changed and cannot be used. The former content still serves, but a restart would fail. */
  get unusableFlags(): string[] {
    const lasting = [...this.#unusable.values()].filter(({ sinceMs }) => performance.now() - sinceMs > REPLACEMENT_MS);
    return lasting.map(({ flag }) => flag);
  }

  /** What a client's certificate must meet now. */
  get clientRules(): CertificateRules {
    return this.#rules(this.files);
  }

  /** The key of the CA, in PEM, if this process issues its own certificate. */
  get issuerKey(): string | undefined {
    return this.#loaded.value.issuerKey;
  }

  /** The common name of the client's certificate; undefined without `--client-cert-auth`. */
  commonName(socket: TLSSocket): string | undefined {
    return this.files.clientCertAuth && socket.authorized ? commonNameOf(socket.getPeerCertificate()) : undefined;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** The allowed names are those of clients: only between members, which are both, do they hold for a server too. */
  readonly #checkServer = (host: string, certificate: PeerCertificate): Error | undefined => {
    // The other side is one of our servers, and those send all the CAs of their chain.
    const presented = { certificate, wasSent: () => true };
    const fault = certificateFault(presented, this.#rules(this.#prefix === 'peer-' ? this.files : {}));
    if (fault !== null) return new Error(`refused the certificate of ${host}: ${fault}`);
    return isForHost(certificate, host) ? undefined : checkServerIdentity(host, certificate);
  };

  /** Peers watch their own CAs, and the only CA of a file is watched anyway. */
  #noteClient(socket: TLSSocket): void {
    if (this.#prefix === '' && this.#loaded.value.trusted.length > 1) this.#clientCas.note(socket.getPeerCertificate());
  }

  #rules(names: Pick<TlsFiles, 'allowedCommonNames' | 'allowedHosts'>): CertificateRules {
    return { ...names, revoked: this.#revoked.value, trusted: this.#loaded.value.trusted };
  }

  #context(): SecureContextOptions {
    const { cert, key, ca } = this.#loaded.value;
    const { minVersion = 'TLSv1.2', maxVersion } = this.files;
    return {
      cert,
      key,
      ...(ca === null ? {} : { ca }),
      minVersion,
      ...(maxVersion === undefined ? {} : { maxVersion }),
      // A session that is resumed has no intermediates to look for in the lists.
      ...(this.#revoked.value.length === 0 ? {} : { secureOptions: constants.SSL_OP_NO_TICKET }),
      ...(this.files.ciphers === '' ? {} : { ciphers: this.files.ciphers }),
    };
  }

  #load(): LoadedTls {
    const loaded = loadTlsFiles(this.files, this.#prefix);
    for (const warning of loaded.warnings) this.#logger.warn({}, warning);
    return loaded;
  }

  #readRevoked(file: string): readonly RevocationList[] {
    try {
      return file === '' ? [] : readRevocationLists(file);
    } catch (error) {
      throw flagError(`${this.#prefix || 'client-'}crl-file`, (error as Error).message);
    }
  }

  /** The new files are then loaded like any others that have changed. */
  #renewSelfSigned(): void {
    const isDue =
      Date.now() >= Math.max(this.#nextRenewalAtMs, endOf(this.#loaded.value.certificate) - RENEW_BEFORE_MS);
    if (!isDue) return;
    this.#nextRenewalAtMs = Date.now() + RENEW_RETRY_MS;
    makeSelfSigned(this.files, this.#prefix, this.#logger).catch(({ message }: Error) =>
      this.#logger.warn({}, message),
    );
  }

  /** Each by itself, so that a certificate that cannot be used does not hold back a revocation. */
  #refresh(): void {
    this.#reload(this.#loaded, 'certificates', this.files.certFile);
    this.#reload(this.#revoked, 'lists of revoked certificates', this.files.crlFile);
    const reissued = this.#loaded.value.reissue?.();
    if (!reissued) return;
    this.#loaded.replace(reissued);
    this.#updateServers();
    this.#logger.info(
      { expires: reissued.certificate.validTo },
      `renewed the ${this.#prefix ? 'peer' : 'server'} certificate`,
    );
  }

  #updateServers(): void {
    for (const server of this.#servers) {
      server.setSecureContext(this.#context());
      this.#trustIntermediates(server);
    }
  }

  #reload(files: ChangingFiles<unknown>, what: string, file: string | undefined): void {
    try {
      if (!files.refresh()) return;
      this.#unusable.delete(files);
      this.#updateServers();
      this.#logger.info({ file }, `reloaded ${what}`);
    } catch (error) {
      this.#unusable.set(files, { flag: (error as PortError).option ?? 'cert-file', sinceMs: performance.now() });
      this.#logger.warn({}, `changed ${what} cannot be used, the old ones stay: ${(error as Error).message}`);
    }
  }

  #trustIntermediates(server: TlsServer): void {
    if (this.#loaded.value.ca !== null) allowPartialTrustChain(server, this.#logger);
  }
}

/** Does nothing unless this process signs its own certificate, and needs a new one. Throws PortError. */
async function makeSelfSigned(
  { certFile, keyFile, selfSigned }: TlsFiles,
  prefix: string,
  logger: Logger,
): Promise<void> {
  if (selfSigned === undefined) return;
  const made = await ensureSelfSigned(certFile, keyFile, selfSigned).catch((error: Error) => {
    throw flagError(`${prefix}auto-tls`, error.message);
  });
  if (made) logger.info({ file: certFile }, 'generated a self-signed certificate');
}
