/**
 * A file in the directory of a machine that has learned that its cluster knows it with another data directory. Without
 * it, the next start at which no other member answers would serve an empty store under the cluster's id.
 */
import { join } from 'node:path';
import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import { formatId } from '@understudy/cluster/internal/tables';
import { ConfigError } from '@understudy/data-dir';
import { readText, writeDurably } from '@understudy/store/internal';
import type { Environment } from '../environment.js';

const FILE = 'wiped';

type Disk = Environment['disk'];

interface Seat {
  readonly memberId: number;
  readonly clusterId: number;
}

/** The cluster knows this member with another data directory. */
export class WipedError extends ConfigError {
  readonly seat: Seat;

  constructor(dataDir: string, seat: Seat) {
    super(wipedText(dataDir, seat));
    this.seat = seat;
  }
}

export function wipedText(dataDir: string, { memberId }: Seat): string {
  return `member ${formatId(memberId)} has run with another data directory than ${dataDir}, and must not serve without that data. Remove the member and add it again, with an empty directory: it then catches up under a new id. If the cluster has no quorum without it, run "ctl recover" on a member that has its data`;
}

export function markWiped(dataDir: string, seat: Seat, disk: Disk): Promise<void> {
  return writeDurably(dataDirectoryOf(dataDir).member, FILE, markOf(seat), disk);
}

/** Throws ConfigError if the directory is marked for this member. Under other ids, the machine may start. */
export async function refuseMarked(dataDir: string, seat: Seat, disk: Disk): Promise<void> {
  const path = join(dataDirectoryOf(dataDir).member, FILE);
  if ((await readText(path, disk)) !== markOf(seat)) return;
  throw new ConfigError(`${wipedText(dataDir, seat)}. To give that data up, stop all that have it and delete ${path}`);
}

function markOf({ memberId, clusterId }: Seat): string {
  return `member ${formatId(memberId)} of cluster ${formatId(clusterId)}\n`;
}
