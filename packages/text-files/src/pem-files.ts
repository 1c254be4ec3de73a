/**
 * Reads certificates and keys from PEM files in all usual forms: several in one file, in any order, with text around
 * them, with any line ends. A wrong file is refused here with its cause; OpenSSL would refuse it only at the first
 * handshake.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { decodeFile, readBytes } from './read-text-file.js';
import { TextFileError } from './text-file-error.js';

/** A certificate chain and its private key, both in PEM. */
export interface KeyPair {
  /** The certificate that the key belongs to. */
  readonly certificate: X509Certificate;
  /** In PEM: that certificate, followed by the others of the file. */
  readonly cert: string;
  /** In PEM. */
  readonly key: string;
}

interface PemBlock {
  readonly label: string;
  readonly text: string;
}

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----\n[\s\S]*?-----END \1-----/g;
const KEY_LABEL = /PRIVATE KEY$/;
/** The first bytes of a file in DER: a sequence of more than 127 bytes. */
const DER_BEGIN = [0x30, 0x82];
/** The bundle of all public authorities has 200 KiB. */
const MAX_BYTES = 16 * 1024 * 1024;

/** All certificates of a file, at least one. Throws a TextFileError. */
export function readCertificates(file: string): readonly X509Certificate[] {
  const blocks = readBlocks(file);
  const certificates = blocks.filter(({ label }) => label.endsWith('CERTIFICATE'));
  if (certificates.length === 0) {
    const isKey = blocks.some(({ label }) => KEY_LABEL.test(label));
    throw new TextFileError('no-pem', `${isKey ? 'a private key and ' : ''}no certificate in it`, { file });
  }
  return certificates.map(({ text }, at) => {
    try {
      return new X509Certificate(text);
    } catch (cause) {
      throw new TextFileError('invalid', `certificate ${at + 1} is damaged`, { file, cause });
    }
  });
}

/** All private keys of a file, at least one. Throws a TextFileError. */
export function readPrivateKeys(file: string): readonly KeyObject[] {
  const blocks = readBlocks(file);
  const keys = blocks.filter(({ label }) => KEY_LABEL.test(label));
  if (keys.length === 0) {
    const isCertificate = blocks.some(({ label }) => label.endsWith('CERTIFICATE'));
    throw new TextFileError('no-pem', `${isCertificate ? 'a certificate and ' : ''}no private key in it`, { file });
  }
  return keys.map(({ label, text }, at) => {
    if (label.startsWith('ENCRYPTED') || text.includes('Proc-Type: 4,ENCRYPTED')) {
      throw new TextFileError('encrypted', 'the private key is encrypted; give one without a passphrase', { file });
    }
    try {
      return createPrivateKey(text);
    } catch (cause) {
      throw new TextFileError('invalid', `private key ${at + 1} is damaged`, { file, cause });
    }
  });
}

/** A certificate and its private key; both may be in one file. Throws a TextFileError. */
export function readKeyPair(certFile: string, keyFile: string): KeyPair {
  const certificates = readCertificates(certFile);
  const keys = readPrivateKeys(keyFile);
  for (const key of keys) {
    const certificate = certificates.find((one) => one.checkPrivateKey(key));
    if (certificate === undefined) continue;
    const others = certificates.filter((one) => one !== certificate);
    const pem = key.export({ format: 'pem', type: 'pkcs8' }) as string;
    return { certificate, cert: [certificate, ...others].map(String).join(''), key: pem };
  }
  const kinds = `the key is ${keys[0]?.asymmetricKeyType}, the certificate ${certificates[0]?.publicKey.asymmetricKeyType}`;
  const message = `the private key does not belong to the certificate in ${certFile} (${kinds})`;
  throw new TextFileError('mismatch', message, { file: keyFile });
}

function readBlocks(file: string): readonly PemBlock[] {
  const bytes = readBytes(file, MAX_BYTES);
  if (DER_BEGIN.every((byte, at) => bytes[at] === byte)) {
    throw new TextFileError('no-pem', 'is in DER, not PEM; convert it with openssl', { file });
  }
  // Indented as in YAML, or with spaces at line ends.
  const text = decodeFile(file, bytes).replace(/^[ \t]+|[ \t]+$/gm, '');
  return [...text.matchAll(BLOCK)].map(([block, label = '']) => ({ label, text: block }));
}
