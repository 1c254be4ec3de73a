// snapshot save and status: writes the state of one member to a file, and describes the content of such a file.
import { createReadStream } from 'node:fs';
import { type FileHandle, open, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Client } from '@understudy/client';
import type { SnapshotStatus } from '@understudy/mvcc';
import type { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { printerFor, resolveGlobalFlags } from '../global-flags.js';
import { lineWriter } from '../io.js';
import { humanBytes } from '../output/human-bytes.js';
import { type RunContext, withClient } from '../run-context.js';
import { commandGroup } from './command-group.js';
import { addSnapshotExport } from './snapshot-export.js';
import { addSnapshotRestore } from './snapshot-restore.js';

/** The prefix that the records would get in a store; without effect, since the file is only read. */
const ANY_PREFIX = 0;
const PROGRESS_BYTES = 64 * 1024 * 1024;

export function addSnapshotCommands(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'snapshot', 'save the state of a member to a file, and look at such files');
  const save = group.command('save').description('save the state of a member; of --endpoints, there must be one');
  save.argument('[words...]').usage('[options] <file>');
  save.action(async (words: string[]) => {
    const [file] = words;
    if (file === undefined || words.length > 1) throw badArgs('snapshot save expects one argument');
    await withClient(context, save, async ({ client, flags }) => {
      const [endpoint = ''] = flags.endpoints;
      if (flags.endpoints.length > 1) {
        throw badArgs(`snapshot must be requested to one selected node, not multiple [${flags.endpoints.join(' ')}]`);
      }
      const kept = await isKept(file);
      await (kept ? saveSnapshot : passSnapshotOn)(context, client, endpoint, file);
      // If the snapshot itself goes to standard output, messages go to standard error.
      lineWriter(kept ? context.io.stdout : context.io.stderr)(`Snapshot saved at ${file}`);
    });
  });
  addSnapshotRestore(group, context);
  addSnapshotExport(group, context);
  const status = group.command('status').description('check a snapshot file, and print its revision, keys and size');
  status.argument('[words...]').usage('[options] <file>');
  status.action(async (words: string[]) => {
    const [file] = words;
    if (file === undefined || words.length > 1) throw badArgs('snapshot status requires exactly one argument');
    const printer = printerFor(resolveGlobalFlags(status, context.io.env), context.io);
    const { hash, revision, keys, bytes } = await checkSnapshot(file);
    printer.snapshotStatus({
      hash: Number.parseInt(hash.slice(0, 8), 16),
      revision,
      totalKey: keys,
      totalSize: bytes,
    });
  });
}

/** Whether the target is a regular file or does not exist; a pipe or a device gets the bytes directly. */
async function isKept(file: string): Promise<boolean> {
  const found = await stat(file).catch(() => null);
  if (found?.isDirectory() === true) throw new CtlError(ExitCode.error, `open ${file}: is a directory`);
  return found === null || found.isFile();
}

async function passSnapshotOn(context: RunContext, client: Client, endpoint: string, file: string): Promise<void> {
  const handle = await open(file, 'w').catch(ioFailed);
  try {
    await receive(context, client, endpoint, handle);
  } finally {
    await handle.close();
  }
}

/**
 * The file is written under another name until it is complete, checked and on disk, so that a file of this name is
 * always valid.
 */
async function saveSnapshot(context: RunContext, client: Client, endpoint: string, file: string): Promise<void> {
  const part = `${file}.part`;
  const handle = await open(part, 'w', 0o600).catch(ioFailed);
  try {
    await receive(context, client, endpoint, handle);
    await handle.sync();
    await handle.close();
    await rename(part, file).catch(ioFailed);
    const { syncFolder } = await import('../server-parts.js');
    await syncFolder(dirname(file)).catch(ioFailed);
  } catch (error) {
    await handle.close().catch(() => {});
    await rm(part, { force: true });
    throw error;
  }
}

async function receive({ io }: RunContext, client: Client, endpoint: string, handle: FileHandle): Promise<void> {
  const errorLine = lineWriter(io.stderr);
  let shownAt = 0;
  const blobs = client.maintenance.snapshot({
    endpoint,
    signal: io.interrupted,
    onProgress: ({ bytes, remainingBytes }) => {
      if (bytes - shownAt < PROGRESS_BYTES) return;
      shownAt = bytes;
      errorLine(`${humanBytes(bytes)} of about ${humanBytes(bytes + remainingBytes)}`);
    },
  });
  for await (const blob of blobs) {
    for (let at = 0; at < blob.length; ) {
      at += (await handle.write(blob, at).catch(ioFailed)).bytesWritten;
    }
  }
}

/** Reads all of it. @throws CtlError if it is no snapshot, or damaged */
async function checkSnapshot(file: string): Promise<SnapshotStatus> {
  // Imported only here: it is a state machine, which no other command needs.
  const { readSnapshot } = await import('@understudy/mvcc');
  try {
    await stat(file);
    return await readSnapshot(createReadStream(file), ANY_PREFIX);
  } catch (error) {
    const { code, message } = error as { code?: string; message: string };
    if (code === 'ENOENT') throw new CtlError(ExitCode.error, `stat ${file}: no such file or directory`);
    throw new CtlError(ExitCode.error, message, { cause: error });
  }
}

function ioFailed(cause: unknown): never {
  throw new CtlError(ExitCode.error, (cause as Error).message, { cause });
}
