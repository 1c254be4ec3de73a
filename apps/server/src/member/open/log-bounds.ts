/** How much of its volume the log of a member may take. */
import type { RaftNodeOptions } from '@understudy/raft-node';
import type { Disk } from '@understudy/store';
import type { Config } from '../../config/config.js';

const MIB = 1024 * 1024;

type LogBounds = Required<Pick<RaftNodeOptions, 'maxLogBytes' | 'maxHeldBytes' | 'freeBytes'>>;

/** People choose the volume by the quota, so the log is a quarter of that by default. `folder` is on the log's volume. */
export function logBounds(
  config: Pick<Config, 'maxLogBytes' | 'quotaBackendBytes'>,
  disk: Disk,
  folder: string,
): LogBounds {
  const bytes = config.maxLogBytes || Math.min(Math.max(Math.floor(config.quotaBackendBytes / 4), 16 * MIB), 256 * MIB);
  return { maxLogBytes: bytes, maxHeldBytes: bytes, freeBytes: lastFreeBytes(disk, folder) };
}

/** Each call returns the last measurement and begins the next one, so an idle member measures nothing. */
function lastFreeBytes(disk: Disk, folder: string): () => number {
  let bytes = Number.POSITIVE_INFINITY;
  let measuring = false;
  const measure = async (): Promise<void> => {
    measuring = true;
    bytes = (await disk.freeBytes?.(folder).catch(() => undefined)) ?? Number.POSITIVE_INFINITY;
    measuring = false;
  };
  void measure();
  return () => {
    if (!measuring) void measure();
    return bytes;
  };
}
