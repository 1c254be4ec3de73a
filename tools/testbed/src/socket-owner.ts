/** Finds out which of some processes has dialled a connection on loopback, from Linux' /proc. */
import { readdir, readFile, readlink } from 'node:fs/promises';

/** Columns of /proc/net/tcp. */
const LOCAL_ADDRESS = 1;
const REMOTE_ADDRESS = 2;
const INODE = 9;
/** The table is read in pieces, and may skip a line if other connections end meanwhile. */
const READINGS = 3;

/** Null if none of them owns it, or no longer. Connections to other ports may have the same `port`. */
export async function ownerOfPort(port: number, dialledPort: number, pids: readonly number[]): Promise<number | null> {
  let inode: string | null = null;
  for (let reading = 0; inode === null && reading < READINGS; reading++) inode = await inodeOf(port, dialledPort);
  if (inode === null) return null;
  const owns = await Promise.all(pids.map((pid) => holds(pid, `socket:[${inode}]`)));
  return pids[owns.indexOf(true)] ?? null;
}

async function inodeOf(port: number, dialledPort: number): Promise<string | null> {
  const [local, remote] = [port, dialledPort].map(
    (one) => `0100007F:${one.toString(16).toUpperCase().padStart(4, '0')}`,
  );
  for (const line of (await readFile('/proc/net/tcp', 'utf8')).split('\n').slice(1)) {
    const columns = line.trim().split(/\s+/);
    const isConnection = columns[LOCAL_ADDRESS] === local && columns[REMOTE_ADDRESS] === remote;
    if (isConnection && columns[INODE] !== '0') return columns[INODE] as string;
  }
  return null;
}

async function holds(pid: number, target: string): Promise<boolean> {
  const directory = `/proc/${pid}/fd`;
  const descriptors = await readdir(directory).catch(() => []);
  const targets = await Promise.all(descriptors.map((fd) => readlink(`${directory}/${fd}`).catch(() => '')));
  return targets.includes(target);
}
