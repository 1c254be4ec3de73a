// Downloads a snapshot of etcd to a temporary file, and opens it.
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type EtcdData, openEtcdData } from '@understudy/etcd-data';
import { MaintenanceService, SnapshotResponse } from '@understudy/protocol';
import { CtlError, ExitCode } from '../exit-code.js';
import { humanBytes } from '../output/human-bytes.js';
import type { EtcdMember } from './etcd-member.js';
import type { Reporter } from './reporter.js';

const REPORT_MS = 5000;

/** The file has no name once this resolves, so it is gone when it is closed, or when the process is killed. */
export async function takeSnapshot(member: EtcdMember, reporter: Reporter): Promise<EtcdData> {
  let folder: string | undefined;
  try {
    folder = await mkdtemp(join(tmpdir(), 'understudy-migrate-'));
    const path = join(folder, 'etcd.db');
    await download(member, path, reporter);
    return await openEtcdData(path);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).syscall === undefined) throw cause;
    const text = `etcd's snapshot cannot be stored: ${(cause as Error).message}; set TMPDIR to a directory with enough free space`;
    throw new CtlError(ExitCode.io, text, { cause });
  } finally {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  }
}

async function download(member: EtcdMember, path: string, reporter: Reporter): Promise<void> {
  // The member may be behind its cluster, and a token is checked only when a stream opens.
  await member.revision();
  await member.login();
  const file = await open(path, 'wx', 0o600);
  try {
    const stream = member.open(MaintenanceService.methods.snapshot, {});
    let [bytes, reportedAtMs] = [0, performance.now()];
    for (let messages = await stream.take(); messages !== null; messages = await stream.take()) {
      const answers = messages.map((message) => SnapshotResponse.decode(message));
      const blob = Buffer.concat(answers.map((answer) => answer.blob));
      await file.writeFile(blob);
      bytes += blob.length;
      if (performance.now() - reportedAtMs < REPORT_MS) continue;
      reportedAtMs = performance.now();
      const total = bytes + (answers.at(-1)?.remainingBytes ?? 0);
      reporter.say(`Reading a snapshot of etcd: ${humanBytes(bytes)} of ${humanBytes(total)}`);
    }
  } finally {
    await file.close();
  }
}
