/**
 * Without `dir`, a voter that has not handed over leaves its data in its folder, and any other copy its memory of the
 * cluster. The next start of the app has another folder, and moves that there.
 * The data is never copied, and never taken from a member that may be running.
 */
import { existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { MemberOptions } from '../contracts/join-options.js';
import { digest, folderPaths } from '../link/folder-choice.js';
import { MemberFolder } from '../link/member-folder.js';

/** The server's files that name the cluster and count its copies. */
const MEMORY_FILES = ['standby.json', 'generation.json'];

/** After a handover. Without the memory, a copy that starts before the others would bootstrap a second cluster. */
export function keepOnlyMemory(folder: MemberFolder): void {
  const { dataDir } = folder;
  if (!MEMORY_FILES.every((name) => existsSync(join(dataDir, name)))) {
    folder.remove();
    return;
  }
  const others = readdirSync(dataDir).filter((name) => !MEMORY_FILES.includes(name));
  for (const path of [folder.damagedDir, ...others.map((name) => join(dataDir, name))])
    rmSync(path, { recursive: true, force: true });
}

/** Returns false if a predecessor still runs, and so may yet leave data. */
export async function inheritData(folder: MemberFolder, options: MemberOptions): Promise<boolean> {
  if (options.dir !== undefined || options.peers.length === 0) return true;
  const marks = marksOf(options);
  for (const mark of marks) folder.mark(mark);
  if (existsSync(folder.dataDir)) return true;
  const [latest] = folderPaths(dirname(folder.path))
    .map((path) => new MemberFolder(path))
    .filter((other) => other.marks().some((mark) => marks.includes(mark)) && existsSync(other.dataDir))
    .sort((one, other) => usedAtMs(other) - usedAtMs(one));
  if (latest === undefined) return true;
  if (!(await latest.isAbandoned())) return false;
  try {
    renameSync(latest.dataDir, folder.dataDir);
  } catch (error) {
    // Its member has just deleted it, or another successor was first.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
  latest.remove();
  return true;
}

/** A successor has the same address, and a secret and a peer in common. */
function marksOf({ host, port, peers, secret, previousSecret = secret }: MemberOptions): string[] {
  return peers.flatMap((peer) => [secret, previousSecret].map((key) => digest([hostname(), host, port, peer, key])));
}

function usedAtMs({ path }: MemberFolder): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
