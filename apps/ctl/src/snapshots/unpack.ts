// Streams a snapshot out of a gzip or zip file. `name` is the file as the user gave it.
import { pipeline } from 'node:stream';
import { crc32, createGunzip } from 'node:zlib';
import yauzl, { type Entry, type ZipFile } from 'yauzl';
import { CtlError, ExitCode } from '../exit-code.js';
import { identify } from './file-format.js';
import type { Progress } from './progress.js';

const MAX_NAMES_SHOWN = 10;

export async function* gunzip(name: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    // An error of any stage also ends the iteration.
    yield* pipeline(chunks, createGunzip({ chunkSize: 256 * 1024 }), () => undefined);
  } catch (error) {
    throw explain(error, `the gzip file ${name}`);
  }
}

/** Ignores files that are no snapshots, such as the cluster state that RKE adds. */
export async function* unzip(name: string, path: string, progress: Progress): AsyncGenerator<Uint8Array> {
  let zip: ZipFile | undefined;
  try {
    // Decoding would refuse absolute names, which RKE writes. They are harmless, since no name is used as a path.
    zip = await yauzl.openPromise(path, { autoClose: false, decodeStrings: false });
    const entry = await findSnapshot(name, zip);
    let [bytes, checksum] = [0, 0];
    for await (const chunk of read(zip, entry)) {
      bytes += chunk.length;
      checksum = crc32(chunk, checksum);
      progress(bytes, entry.uncompressedSize);
      yield chunk;
    }
    if (checksum !== entry.crc32) throw new Error(`${namesOf([entry])} fails its checksum`);
  } catch (error) {
    throw explain(error, `the zip file ${name}`);
  } finally {
    zip?.close();
  }
}

async function findSnapshot(name: string, zip: ZipFile): Promise<Entry> {
  const refuse = (text: string): CtlError => new CtlError(ExitCode.error, `the zip file ${name} ${text}`);
  const snapshots: Entry[] = [];
  const others: Entry[] = [];
  for await (const entry of zip.eachEntry()) {
    if (entry.isEncrypted()) throw refuse('is encrypted; unpack it first');
    if (!entry.canDecodeFileData()) throw refuse('uses a compression other than deflate; unpack it first');
    const { format, close } = await identify(read(zip, entry));
    await close();
    (format === 'understudy' || format === 'etcd' ? snapshots : others).push(entry);
  }
  const [snapshot] = snapshots;
  if (snapshot === undefined)
    throw refuse(others.length === 0 ? 'is empty' : `has no snapshot, only ${namesOf(others)}`);
  if (snapshots.length === 1) return snapshot;
  throw refuse(`has ${snapshots.length} snapshots: ${namesOf(snapshots)}; unpack the one that you want`);
}

async function* read(zip: ZipFile, entry: Entry): AsyncGenerator<Uint8Array> {
  yield* await zip.openReadStreamPromise(entry);
}

function namesOf(entries: readonly Entry[]): string {
  const names = entries.slice(0, MAX_NAMES_SHOWN).map(({ fileNameRaw }) => JSON.stringify(fileNameRaw.toString()));
  return names.join(', ') + (entries.length > names.length ? ` and ${entries.length - names.length} more` : '');
}

function explain(cause: unknown, file: string): unknown {
  const { syscall, message } = cause as NodeJS.ErrnoException;
  if (cause instanceof CtlError || syscall !== undefined) return cause;
  return new CtlError(ExitCode.error, `${file} is truncated or damaged: ${message}`, { cause });
}
