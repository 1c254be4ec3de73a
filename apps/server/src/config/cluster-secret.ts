/**
 * `--cluster-secret-file`: the secrets with which a new machine proves that it belongs to the cluster. Any content is one
 * secret, line breaks included, so a list of secrets needs a header: a line of a PEM file must never count as a secret.
 */
import { MAX_LISTED_SECRETS } from '@understudy/cluster/internal/peers';
import { ConfigError } from '@understudy/data-dir';
import { decodeText, readSecretFile } from '@understudy/text-files';

/** A captured proof allows an offline brute-force attack, so the secret must be long. */
const MIN_BYTES = 16;
const MAX_BYTES = 4096;

export const LIST_HEADER = '# understudy cluster secrets';
/** Marks a line that encodes a whole file, for a secret that is binary or has several lines. */
const ENCODED = 'base64:';

/** The validated content of the file, for `secretsIn`; null without the flag. */
export function clusterSecret(file: string | undefined): Uint8Array | null {
  if (file === undefined) return null;
  const content = checked(read(file), file);
  secretsIn(content, file);
  return content;
}

/** Whether the content looks like a list of secrets, but counts as one. */
export function lacksListHeader(content: Uint8Array): boolean {
  const lines = linesOf(asUtf8(content)).filter((line) => line !== '');
  return !isList(lines) && lines.length > 1 && lines.every((line) => /^[ -~]{16,}$/.test(line));
}

/**
 * The secrets that a file stands for. Its exact content is always one of them. Every release must derive the same
 * secrets from a file, or a cluster would split during an upgrade. Throws ConfigError.
 */
export function secretsIn(content: Uint8Array | null, file = 'the file'): Uint8Array[] {
  if (content === null) return [];
  const text = asUtf8(content);
  const lines = linesOf(text);
  if (!isList(lines)) return text.equals(content) || text.length < MIN_BYTES ? [content] : [content, text];
  const listed = lines.flatMap((line, at) =>
    line === '' || line.startsWith('#') ? [] : [listedSecret(line, `line ${at + 1} of ${file}`)],
  );
  if (listed.length > 0 && listed.length <= MAX_LISTED_SECRETS) return [...listed, content];
  throw refused(`${file} lists ${listed.length} secrets, and must list 1 to ${MAX_LISTED_SECRETS}`);
}

/** Text in UTF-8 with Unix line ends, so that an editor does not change the secret. Binary content stays as it is. */
function asUtf8(content: Uint8Array): Buffer {
  // Trimming the bytes of big-endian UTF-16 leaves half of the last line end.
  const whole = content[0] === 0xfe && content.length % 2 === 1 ? content.subarray(0, -1) : content;
  try {
    return Buffer.from(trim(Buffer.from(decodeText(whole)).toString('latin1')), 'latin1');
  } catch {
    return Buffer.from(content);
  }
}

/** Each character is one byte. */
function linesOf(content: Buffer): string[] {
  return content
    .toString('latin1')
    .split(/\r\n?|\n/)
    .map(trim);
}

function isList(lines: readonly string[]): boolean {
  return lines[0]?.toLowerCase() === LIST_HEADER;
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
    return readSecretFile(file, MAX_BYTES).bytes;
  } catch (error) {
    throw refused((error as Error).message);
  }
}

function refused(text: string): ConfigError {
  return ConfigError.forFlag('cluster-secret-file', text);
}
