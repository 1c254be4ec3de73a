/** A lock between test processes, for work on files that they share. */
import { waitUntil } from './wait-until.js';

/** The holder may install and build a release on a busy machine. */
const LOCK_WAIT_MS = 600_000;
const LOCK_POLL_MS = 200;

/** Runs `work` while no other caller with this `lockFile` does. The system frees the lock of a process that is killed. */
export async function exclusively<T>(lockFile: string, work: () => Promise<T>): Promise<T> {
  // SQLite is Node's only way to lock a file.
  const { DatabaseSync } = await import('node:sqlite');
  using database = new DatabaseSync(lockFile);
  await waitUntil(`the lock ${lockFile}`, () => database.exec('BEGIN EXCLUSIVE'), LOCK_WAIT_MS, LOCK_POLL_MS);
  return await work();
}
