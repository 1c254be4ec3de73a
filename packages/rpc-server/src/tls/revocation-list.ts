/**
 * Lists of revoked certificates (RFC 5280, section 5) in DER or PEM, also several in one file. As in etcd, neither a
 * list's signature nor its age is checked, so an outdated list does not lock anyone out.
 */
import { readFileSync } from 'node:fs';
import { decodeText } from '@understudy/text-files';
import { contentOf, type DerElement, elementsOf, INTEGER, SEQUENCE } from './der.js';

const PEM = /-----BEGIN X509 CRL-----([^-]+)-----END X509 CRL-----/g;

export interface RevocationList {
  /** The name of the authority, in DER. */
  readonly issuer: Buffer;
  /** In hexadecimal, without leading zeros. */
  readonly serials: ReadonlySet<string>;
}

/** Throws an Error that names the file and the cause. */
export function readRevocationLists(file: string): readonly RevocationList[] {
  try {
    const bytes = readFileSync(file);
    return (bytes[0] === SEQUENCE ? [bytes] : listsInPem(bytes)).flatMap(listsInDer);
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    throw new Error(`${file}: ${code === 'ENOENT' ? 'no such file' : message}`, { cause });
  }
}

/** The two fields by which a list names a certificate, which is given in DER. */
export function issuerAndSerialOf(certificate: Buffer): { readonly issuer: Buffer; readonly serial: string } {
  const fields = signedFieldsOf(elementsOf(certificate).next().value);
  // A certificate of version 1 does not begin with its version.
  const [serial, , issuer] = fields[0]?.tag === INTEGER ? fields : fields.slice(1);
  return { issuer: contentOf(issuer, SEQUENCE), serial: serialOf(serial) };
}

/** In text as people save it, which may have something around the lists. */
function listsInPem(bytes: Buffer): Buffer[] {
  const lists = [...decodeText(bytes).matchAll(PEM)].map(([, body = '']) => Buffer.from(body, 'base64'));
  if (lists.length === 0) throw new Error('no list of revoked certificates in it, in DER or PEM');
  return lists;
}

function listsInDer(bytes: Buffer): RevocationList[] {
  try {
    if (bytes.length === 0) throw new RangeError('it is empty');
    return [...elementsOf(bytes)].map(parseList);
  } catch (cause) {
    throw new Error('the list of revoked certificates is damaged', { cause });
  }
}

function parseList(list: DerElement): RevocationList {
  const fields = signedFieldsOf(list);
  // The version is optional. After the issuer come one or two dates, then the entries, if there are any.
  const [algorithm, issuer, ...rest] = fields[0]?.tag === INTEGER ? fields.slice(1) : fields;
  contentOf(algorithm, SEQUENCE);
  const serials = new Set<string>();
  for (const entry of elementsOf(rest.find(({ tag }) => tag === SEQUENCE)?.content ?? Buffer.alloc(0))) {
    serials.add(serialOf(elementsOf(contentOf(entry, SEQUENCE)).next().value));
  }
  return { issuer: contentOf(issuer, SEQUENCE), serials };
}

/** Certificates and lists both begin with the part that is signed. */
function signedFieldsOf(element: DerElement | undefined): DerElement[] {
  const [signed] = elementsOf(contentOf(element, SEQUENCE));
  return [...elementsOf(contentOf(signed, SEQUENCE))];
}

function serialOf(element: DerElement | undefined): string {
  return contentOf(element, INTEGER)
    .toString('hex')
    .replace(/^0+(?=.)/, '');
}
