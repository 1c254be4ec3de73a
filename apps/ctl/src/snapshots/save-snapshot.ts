// Writes a snapshot that is being downloaded, and verifies it on the way. The hash at its end covers only the transfer:
// a server may have computed it over corrupt records.
import { type FileHandle, open } from 'node:fs/promises';
import { type MvccError, verifySnapshot } from '@understudy/mvcc';
import { writeFileAtomic } from '@understudy/store';
import { CtlError, ExitCode } from '../exit-code.js';
import { statIfExists } from './stat-if-exists.js';

/**
 * A regular file is created or replaced only by a complete, verified and durable snapshot. A pipe or a device is never
 * replaced: it gets the bytes as they arrive. Resolves with the kind of the target.
 * @throws CtlError, or the error of `blobs`
 */
export async function saveSnapshot(blobs: AsyncIterable<Uint8Array>, path: string): Promise<'file' | 'stream'> {
  try {
    if (await isFileOrAbsent(path)) {
      await writeFileAtomic(path, (file) => writeVerified(blobs, file));
      return 'file';
    }
    const stream = await open(path, 'w');
    await writeVerified(blobs, stream).finally(() => stream.close());
    return 'stream';
  } catch (cause) {
    const { code, syscall, message } = cause as NodeJS.ErrnoException;
    if (code === 'damaged-snapshot') {
      throw new CtlError(ExitCode.error, `${message}; save a snapshot from another member`, { cause });
    }
    if (code === 'ENOENT') throw new CtlError(ExitCode.error, `open ${path}: no such file or directory`, { cause });
    throw syscall === undefined ? cause : new CtlError(ExitCode.error, message, { cause });
  }
}

async function isFileOrAbsent(path: string): Promise<boolean> {
  const found = await statIfExists(path);
  if (found?.isDirectory() === true) throw new CtlError(ExitCode.error, `open ${path}: is a directory`);
  return found === null || found.isFile();
}

async function writeVerified(blobs: AsyncIterable<Uint8Array>, file: FileHandle): Promise<void> {
  const written = writeEach(blobs, file);
  // This view has no `return`, so the download stays open if the verifier stops early.
  const view = { [Symbol.asyncIterator]: () => ({ next: () => written.next() }) };
  try {
    await verifySnapshot(view);
  } catch (error) {
    if ((error as MvccError).code !== 'foreign-snapshot') throw error;
    // etcd's records have no checksums. The client verifies the hash at the end of the file.
    for await (const _blob of written);
  } finally {
    await written.return();
  }
}

async function* writeEach(blobs: AsyncIterable<Uint8Array>, file: FileHandle): AsyncGenerator<Uint8Array, void> {
  for await (const blob of blobs) {
    await file.writeFile(blob);
    yield blob;
  }
}
