/** Keeps the member's files young. Systems delete files in the temporary directory that have not been used for days. */
import { lutimes, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** Short, since timers stand still while a machine is suspended, and a cleaner may run soon after it wakes. */
const INTERVAL_MS = 10_000;

/** Runs until the process ends, so that an abandoned folder is still cleaned. */
export async function keepFiles(folder: string): Promise<never> {
  for (;;) {
    await touchAll(folder, new Date());
    await sleep(INTERVAL_MS, undefined, { ref: false });
  }
}

/** Follows no link. The server may delete any file meanwhile. */
async function touchAll(folder: string, now: Date): Promise<void> {
  const touch = (path: string): Promise<void> => lutimes(path, now, now).catch(() => undefined);
  await touch(folder);
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    const path = join(folder, entry.name);
    await (entry.isDirectory() ? touchAll(path, now) : touch(path));
  }
}
