/**
 * `--cluster-secret-file`: the secrets with which a new machine proves that it belongs to the cluster. Any content is one
 * secret, line breaks included, so a list of secrets needs a header: a line of a PEM file must never count as a secret.
 */
import { readFileSync, statSync } from 'node:fs';
import { ConfigError } from '@understudy/data-dir';

/** A captured proof allows an offline brute-force attack, so the secret must be long. */
const MIN_BYTES = 16;
const MAX_BYTES = 4096;
export const MAX_LISTED_SECRETS = 8;

const LIST_HEADER = '# understudy cluster secrets';
/** Marks a line that encodes a whole file, for a secret that is binary or has several lines. */
const ENCODED = 'base64:';

/** The validated content of the file, for `secretsIn`; null without the flag. */
export function clusterSecret(file: string | undefined, warn: (text: string) => void): Uint8Array | null {
  if (file === undefined) return null;
  const content = checked(read(file), file);
  if (secretsIn(content, file).length === 1 && /^[ -~]{16,}([\r\n]+[ -~]{16,})+$/.test(content.toString('latin1'))) {
    warn(`--cluster-secret-file: all lines of ${file} are one secret; a list of secrets begins with "${LIST_HEADER}"`);
  }
  return content;
}

/** The listed secrets, and then the whole content, which is what earlier releases make of a list. Throws ConfigError. */
export function secretsIn(content: Uint8Array | null, file = 'the file'): Uint8Array[] {
  if (content === null) return [];
  const lines = linesOf(Buffer.from(content));
  if (lines[0]?.toLowerCase() !== LIST_HEADER) return [content];
  const listed = lines.flatMap((line, at) =>
    line === '' || line.startsWith('#') ? [] : [listedSecret(line, `line ${at + 1} of ${file}`)],
  );
  if (listed.length > 0 && listed.length <= MAX_LISTED_SECRETS) return [...listed, content];
  throw refused(`${file} lists ${listed.length} secrets, and must list 1 to ${MAX_LISTED_SECRETS}`);
}

/** Each character is one byte. Windows PowerShell writes UTF-16. */
function linesOf(content: Buffer): string[] {
  const isUtf16 = content[0] === 0xff && content[1] === 0xfe;
  const bytes = isUtf16 ? Buffer.from(content.toString('utf16le')) : content;
  return bytes
    .toString('latin1')
    .split(/\r\n?|\n/)
    .map(trim);
}

function listedSecret(line: string, where: string): Buffer {
  if (!line.startsWith(ENCODED)) return checked(Buffer.from(line, 'latin1'), where);
  const encoded = trim(line.slice(ENCODED.length));
  const decoded = Buffer.from(encoded, 'base64');
  if (decoded.toString('base64') !== encoded) throw refused(`${where} is not valid base64`);
  return checked(decoded, where);
}

function checked(bytes: Buffer, where: string): Buffer {
  const trimmed = trim(bytes.toString('latin1'));
  if (trimmed.length >= MIN_BYTES) return Buffer.from(trimmed, 'latin1');
  throw refused(
    `${where} has ${trimmed.length} bytes, and a secret needs ${MIN_BYTES}; make one with "openssl rand -base64 32"`,
  );
}

/** Removes a byte-order mark and white space at the ends, since editors and shells add them. */
function trim(latin1: string): string {
  return latin1.replace(/^(\xef\xbb\xbf)?[ \t\r\n]*|[ \t\r\n]+$/g, '');
}

function read(file: string): Buffer {
  try {
    const stat = statSync(file);
    if (stat.isFile() && stat.size <= MAX_BYTES) return readFileSync(file);
  } catch (error) {
    throw refused(`${file} cannot be read: ${(error as Error).message}`);
  }
  throw refused(`${file} is not a file of at most ${MAX_BYTES} bytes`);
}

function refused(text: string): ConfigError {
  return ConfigError.forFlag('cluster-secret-file', text);
}
