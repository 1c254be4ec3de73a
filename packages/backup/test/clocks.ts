// Fake time for retention, which compares three clocks. `vi.setSystemTime` steps only the wall clock.
import { utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { vi } from 'vitest';
import { newArchive } from './member.js';

/** The store's clock ignores steps of the wall clock. */
export async function archiveOnFakeTime(startMs: number) {
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: startMs });
  const archive = await newArchive();
  const put = archive.store.put.bind(archive.store);
  archive.store.put = async (name, chunks, signal) => {
    await put(name, chunks, signal);
    await utimes(join(archive.folder, name), 0, (startMs + performance.now()) / 1000);
  };
  return archive;
}

/** Lets time pass on all clocks. */
export function advanceTo(timeMs: number): void {
  vi.advanceTimersByTime(timeMs - Date.now());
}
