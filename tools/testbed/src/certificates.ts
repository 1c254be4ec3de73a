/** Certificates for tests, made by openssl: authorities, the certificates that they sign, and lists of revoked ones. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface KeyPair {
  readonly certFile: string;
  readonly keyFile: string;
}

export interface CertificateOptions {
  /** In place of the common name, as in `/CN=one/CN=two`. */
  readonly subject?: string;
  /** Lines in the syntax of openssl. */
  readonly extensions?: readonly string[];
  /** In hexadecimal; by default random. */
  readonly serial?: string;
  /** Negative: it has expired. */
  readonly days?: number;
}

const FOR_THIS_MACHINE = ['subjectAltName=DNS:localhost,IP:127.0.0.1'];
const FOR_AN_AUTHORITY = ['basicConstraints=critical,CA:true', 'keyUsage=keyCertSign,cRLSign'];

export class Authority {
  readonly caFile: string;
  readonly #directory: string;
  readonly #keyFile: string;

  /** A root, or an intermediate that `parent` signs. */
  constructor(directory: string, name = 'authority', options: CertificateOptions & { parent?: Authority } = {}) {
    this.#directory = directory;
    this.caFile = join(directory, `${name}.crt`);
    this.#keyFile = join(directory, `${name}.key`);
    const { parent, serial = randomSerial(), extensions = [] } = options;
    if (parent === undefined) {
      const fields = ['-subj', `/CN=${name}`, '-days', '2', '-set_serial', `0x${serial}`];
      openssl('req', '-x509', ...fields, ...newKey(this.#keyFile), '-out', this.caFile);
    } else {
      parent.sign(name, name, { ...options, extensions: [...FOR_AN_AUTHORITY, ...extensions] });
    }
  }

  /** By default for 127.0.0.1 and localhost; replaces the certificate of that file. */
  sign(commonName: string, file = commonName, options: CertificateOptions = {}): KeyPair {
    const { subject = `/CN=${commonName}`, extensions = FOR_THIS_MACHINE, serial = randomSerial(), days = 2 } = options;
    const at = (ending: string): string => join(this.#directory, `${file}.${ending}`);
    openssl('req', '-new', '-utf8', '-subj', subject, ...newKey(at('key')), '-out', at('csr'));
    writeFileSync(at('ext'), `${extensions.join('\n')}\n`);
    const by = ['-CA', this.caFile, '-CAkey', this.#keyFile, '-set_serial', `0x${serial}`];
    openssl('x509', '-req', '-in', at('csr'), ...by, '-days', String(days), '-extfile', at('ext'), '-out', at('crt'));
    return { certFile: at('crt'), keyFile: at('key') };
  }

  /** Writes a list of revoked certificates and returns its file. Each serial number has an even number of digits. */
  revoke(serials: readonly string[], file = 'revoked', format: 'PEM' | 'DER' = 'PEM'): string {
    const at = (ending: string): string => join(this.#directory, `${file}.${ending}`);
    const rows = serials.map((serial) => `R\t450101000000Z\t240101000000Z,keyCompromise\t${serial}\tunknown\t/CN=x\n`);
    writeFileSync(at('index'), rows.join(''));
    writeFileSync(at('number'), '01\n');
    const settings = [`database=${at('index')}`, `crlnumber=${at('number')}`, 'default_md=sha256'];
    writeFileSync(at('cnf'), `[ca]\ndefault_ca=one\n[one]\n${settings.join('\n')}\n`);
    const by = ['-config', at('cnf'), '-cert', this.caFile, '-keyfile', this.#keyFile];
    openssl('ca', ...by, '-gencrl', '-crldays', '2', '-out', at('list'));
    openssl('crl', '-in', at('list'), '-outform', format, '-out', at('crl'));
    return at('crl');
  }
}

/** The pair with these authorities after its certificate, in another file. */
export function withChain({ certFile, keyFile }: KeyPair, ...authorities: readonly Authority[]): KeyPair {
  const files = [certFile, ...authorities.map(({ caFile }) => caFile)];
  const chainFile = `${certFile}.chain${authorities.length}`;
  writeFileSync(chainFile, files.map((file) => readFileSync(file, 'utf8')).join(''));
  return { certFile: chainFile, keyFile };
}

function randomSerial(): string {
  return `7${randomBytes(8).toString('hex').slice(1)}`;
}

function newKey(file: string): string[] {
  return ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', file];
}

function openssl(...args: string[]): void {
  execFileSync('openssl', args, { stdio: 'ignore' });
}
