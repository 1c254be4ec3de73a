/** Replaces a file so that, after a failure or a power cut, it has either all of the old or all of the new content. */
import { randomBytes } from 'node:crypto';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { syncFolder } from './sync.js';

export interface WriteFileAtomicOptions {
  /** The permissions of the new file. Default 0o600. */
  readonly mode?: number;
  /**
   * A fixed path for the temporary file, in the same directory: the next write then reuses what a crash has left. Use it
   * only if the file has a single writer. Default: `<path>.<random>.part`, which is safe with concurrent writers.
   */
  readonly temporaryPath?: string;
}

/**
 * `fill` writes a temporary file, and may read it. That file replaces `path` only after `fill` has resolved and the
 * content is synced. Resolves with the result of `fill` when the rename is durable too.
 */
export async function writeFileAtomic<Result>(
  path: string,
  fill: (file: FileHandle) => Promise<Result>,
  { mode = 0o600, temporaryPath }: WriteFileAtomicOptions = {},
): Promise<Result> {
  const temporary = temporaryPath ?? `${path}.${randomBytes(4).toString('hex')}.part`;
  const file = await open(temporary, temporaryPath === undefined ? 'wx+' : 'w+', mode);
  let result: Result;
  try {
    result = await fill(file);
    await file.sync();
    await file.close();
    await rename(temporary, path);
  } catch (error) {
    // A failure of the cleanup must not hide the cause.
    await file.close().catch(() => undefined);
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
  await syncFolder(dirname(path));
  return result;
}
