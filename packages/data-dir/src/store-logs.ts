/**
 * When LevelDB opens, it skips the broken records of its log, with up to a whole batch of intact ones each, and deletes
 * the file. So the file gets a second name first, under which the reader of damaged stores finds it.
 */
import { join } from 'node:path';
import type { StateDirectory } from '@understudy/state-machine';

const KEPT = '.kept.log';

/** To be called before the state is opened. Describes the fault of the log; null if it has none. */
export async function keepFaultyLogs({ disk, current }: StateDirectory): Promise<string | null> {
  const fault = await disk.findStoreFault(current);
  if (fault === null) return null;
  for (const name of (await disk.list(current)).filter((file) => /^\d+\.log$/.test(file))) {
    // Most faults are the torn tail of a crash, and a full disk must not prevent that start.
    await disk.link?.(join(current, name), join(current, name.replace('.log', KEPT))).catch(() => undefined);
  }
  return fault;
}

/** Precondition: the state has opened with matching sums, and the Raft log continues from it. */
export async function dropKeptLogs({ disk, current }: StateDirectory): Promise<void> {
  if (disk.link === undefined) return;
  for (const name of await disk.list(current)) if (name.endsWith(KEPT)) await disk.remove(join(current, name));
}
