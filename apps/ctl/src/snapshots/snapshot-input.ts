// The snapshot that a command reads: Understudy's or etcd's, from a file or a pipe, plain or in a gzip or zip file.
import { stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeScratchDirectory } from '@understudy/store';
import { CtlError, ExitCode } from '../exit-code.js';
import { type Content, identify } from './file-format.js';
import { type Progress, readWithProgress } from './progress.js';
import { gunzip, unzip } from './unpack.js';

/** Use either `chunks` or `asFile`, once. */
export interface SnapshotInput {
  readonly isEtcd: boolean;
  readonly chunks: AsyncIterable<Uint8Array>;
  /** The path of a regular file with the unpacked snapshot; a temporary one if necessary. */
  asFile(): Promise<string>;
}

/** Temporary files last until `use` has ended. @throws CtlError */
export async function withSnapshotInput<T>(
  path: string,
  progress: Progress,
  use: (input: SnapshotInput) => Promise<T>,
): Promise<T> {
  const isRegular = (await stat(path)).isFile();
  const outer = await identify(readWithProgress(path, progress));
  const cleanups = [outer.close];
  const asFile = async (content: Content): Promise<string> => {
    if (content === outer && isRegular) return path;
    const scratch = await makeScratchDirectory('understudy-snapshot');
    cleanups.unshift(scratch.remove);
    return copyInto(scratch.path, content);
  };
  try {
    let inner = outer;
    if (outer.format === 'gzip') inner = await identify(gunzip(path, outer.chunks));
    if (outer.format === 'zip') inner = await identify(unzip(path, await asFile(outer), progress));
    cleanups.unshift(inner.close);
    const { format, chunks } = inner;
    // The reader of snapshots says what is wrong with unknown content.
    if (format === 'understudy' || format === 'etcd' || format === 'unknown') {
      return await use({ isEtcd: format === 'etcd', chunks, asFile: () => asFile(inner) });
    }
    const packing = inner === outer ? format : `${format} and ${outer.format}`;
    const advice = 'unpack it first. Only a snapshot directly in a gzip or zip file is unpacked automatically';
    throw new CtlError(ExitCode.error, `${path} is packed with ${packing}; ${advice}`);
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

async function copyInto(folder: string, { chunks }: Content): Promise<string> {
  const path = join(folder, 'snapshot');
  await writeFile(path, chunks).catch((cause: NodeJS.ErrnoException) => {
    if (cause.syscall !== 'write') throw cause;
    const text = `cannot unpack the snapshot in ${dirname(folder)}: ${cause.message}; set TMPDIR to another directory`;
    throw new CtlError(ExitCode.error, text, { cause });
  });
  return path;
}
