/**
 * The outside of every object: its content in frames, each compressed, encrypted if there is a key, and checked. A check
 * covers the name of the object, the position of the frame, and whether it is the last. So an object that is cut off,
 * changed or renamed is never taken for whole. The layout is in FORMAT.md.
 */
import { createCipheriv, createDecipheriv, createHash, hkdfSync, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { deflateRaw, inflateRaw } from 'node:zlib';
import { BackupError, damaged } from '../backup-error.js';
import { rechunk } from '../stores/rechunk.js';
import { ByteQueue } from './byte-queue.js';
import { KEY_BYTES, KEY_ID_BYTES, keyIdOf } from './keys.js';

export const FORMAT_VERSION = 1;

const MAGIC = Buffer.from('UNDBACK');
const KEY_ID_AT = MAGIC.length + 1;
const HEADER_BYTES = 32;
const NO_KEY = '00'.repeat(KEY_ID_BYTES);
const LENGTH_BYTES = 4;
const CHECK_BYTES = 16;
/** Added to the length of the last frame. */
const LAST = 2 ** 31;
/** Before compression. Encrypting that much takes a fraction of a millisecond; compression runs in another thread. */
const FRAME_BYTES = 256 * 1024;
const MAX_STORED_BYTES = 2 * FRAME_BYTES;
/** zlib takes one turn of the event loop for each chunk of output, and the turns of a busy member are long. */
const INFLATE_OPTIONS = { maxOutputLength: FRAME_BYTES, chunkSize: FRAME_BYTES + 1 };
const CIPHER = 'aes-256-gcm';

/** Protects the frames of one object. `nonce` differs for each. */
interface Guard {
  /** Returns the payload as it is stored, with its check after it. */
  close(nonce: Buffer, payload: Buffer): Buffer[];
  /** Null if the check fails. */
  open(nonce: Buffer, stored: Buffer, check: Buffer): Buffer | null;
}

export async function* seal(
  name: string,
  content: AsyncIterable<Uint8Array>,
  key: Uint8Array | undefined,
): AsyncGenerator<Uint8Array> {
  const header = randomBytes(HEADER_BYTES);
  header.set([...MAGIC, FORMAT_VERSION]);
  header.write(key === undefined ? NO_KEY : keyIdOf(key), KEY_ID_AT, 'hex');
  const guard = guardOf(name, header, key);
  yield header;
  let position = 0;
  for await (const plain of rechunk(content, FRAME_BYTES)) {
    const payload = await promisify(deflateRaw)(plain, { level: 1, chunkSize: plain.length + 1024 });
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32LE(payload.length + (plain.length < FRAME_BYTES ? LAST : 0));
    yield Buffer.concat([length, ...guard.close(nonceOf(position++, length), payload)]);
  }
}

/**
 * Yields the content, which is known to be whole only when this has ended. `onKey` gets the id of the object's key, or
 * null if it is not encrypted. Throws BackupError `damaged`, `unsupported`, `no-key`.
 */
export function unseal(
  name: string,
  chunks: AsyncIterable<Uint8Array>,
  keys: readonly Uint8Array[],
  onKey?: (id: string | null) => void,
): AsyncGenerator<Buffer> {
  return inflateFrames(name, openFrames(name, chunks, keys, onKey), 0);
}

/**
 * The second half of `unseal`. While a frame is in use, the next `ahead` ones are decompressed in the thread pool, which
 * a running member needs for its disk.
 */
export async function* inflateFrames(
  name: string,
  frames: AsyncIterable<Buffer>,
  ahead: number,
): AsyncGenerator<Buffer> {
  const started: Promise<Buffer | null>[] = [];
  let position = 0;
  const takeOldest = async (): Promise<Buffer> => {
    const plain = await started.shift();
    if (!plain) throw damaged(name, `frame ${position} cannot be decompressed`);
    position += 1;
    return plain;
  };
  for await (const frame of frames) {
    // The simulator replaces `inflateRaw` after this module has loaded.
    started.push(promisify(inflateRaw)(frame, INFLATE_OPTIONS).catch(() => null));
    if (started.length > ahead) yield await takeOldest();
  }
  while (started.length > 0) yield await takeOldest();
}

/** The first half of `unseal`: it checks and decrypts the frames, and yields them compressed. */
export async function* openFrames(
  name: string,
  chunks: AsyncIterable<Uint8Array>,
  keys: readonly Uint8Array[],
  onKey: (id: string | null) => void = () => undefined,
): AsyncGenerator<Buffer> {
  const queue = new ByteQueue();
  let guard: Guard | null = null;
  let position = 0;
  let isWhole = false;
  for await (const chunk of chunks) {
    queue.push(chunk);
    if (guard === null && queue.length < HEADER_BYTES) continue;
    guard ??= readHeader(name, queue.take(HEADER_BYTES), keys, onKey);
    while (!isWhole && queue.length >= LENGTH_BYTES) {
      const word = queue.peek(LENGTH_BYTES).readUInt32LE();
      const size = word % LAST;
      if (size > MAX_STORED_BYTES) throw damaged(name, `frame ${position} has ${size} bytes`);
      if (queue.length < LENGTH_BYTES + size + CHECK_BYTES) break;
      const payload = guard.open(
        nonceOf(position, queue.take(LENGTH_BYTES)),
        queue.take(size),
        queue.take(CHECK_BYTES),
      );
      if (payload === null) throw damaged(name, `frame ${position} fails its check`);
      yield payload;
      position += 1;
      isWhole = word >= LAST;
    }
    if (isWhole && queue.length > 0) throw damaged(name, 'it has data after its last frame');
  }
  if (!isWhole) throw damaged(name, 'it ends before its last frame');
}

function readHeader(
  name: string,
  header: Buffer,
  keys: readonly Uint8Array[],
  onKey: (id: string | null) => void,
): Guard {
  if (!header.subarray(0, MAGIC.length).equals(MAGIC)) throw damaged(name, 'it does not begin as a backup does');
  const version = header[MAGIC.length];
  if (version !== FORMAT_VERSION) {
    throw new BackupError('unsupported', `${name} has format version ${version}; this release reads ${FORMAT_VERSION}`);
  }
  const id = header.toString('hex', KEY_ID_AT, KEY_ID_AT + KEY_ID_BYTES);
  const key = keys.find((each) => keyIdOf(each) === id);
  if (id !== NO_KEY && key === undefined) {
    const given = keys.length === 0 ? 'no key file is given' : `the key file has only ${keys.map(keyIdOf).join(', ')}`;
    throw new BackupError('no-key', `${name} is encrypted with the key whose id is ${id}, and ${given}`);
  }
  onKey(key === undefined ? null : id);
  return guardOf(name, header, key);
}

function nonceOf(position: number, length: Buffer): Buffer {
  const nonce = Buffer.alloc(8 + LENGTH_BYTES);
  nonce.writeBigUInt64LE(BigInt(position));
  nonce.set(length, 8);
  return nonce;
}

function guardOf(name: string, header: Buffer, key: Uint8Array | undefined): Guard {
  if (key !== undefined) return cipherGuard(Buffer.from(hkdfSync('sha256', key, header, name, KEY_BYTES)));
  const checkOf = (nonce: Buffer, payload: Buffer): Buffer =>
    createHash('sha256').update(header).update(name).update(nonce).update(payload).digest().subarray(0, CHECK_BYTES);
  return {
    close: (nonce, payload) => [payload, checkOf(nonce, payload)],
    open: (nonce, stored, check) => (checkOf(nonce, stored).equals(check) ? stored : null),
  };
}

/** Each object has a key of its own, so no nonce is used twice with one key. */
function cipherGuard(objectKey: Buffer): Guard {
  return {
    close(nonce, payload) {
      const cipher = createCipheriv(CIPHER, objectKey, nonce);
      return [cipher.update(payload), cipher.final(), cipher.getAuthTag()];
    },
    open(nonce, stored, check) {
      const decipher = createDecipheriv(CIPHER, objectKey, nonce).setAuthTag(check);
      const payload = decipher.update(stored);
      try {
        decipher.final();
        return payload;
      } catch {
        return null;
      }
    },
  };
}
