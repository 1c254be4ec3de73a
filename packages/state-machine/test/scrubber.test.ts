import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readScrubMark, writeScrubMark } from '../src/integrity/scrub-mark.js';
import { contentOf, keyOf, replica, until } from './replicas.js';

const DAILY = { selfRepair: { scrubIntervalMs: 86_400_000 } };

it('periodic passes find corruption that no read meets', async () => {
  const [own, peer] = [await replica(), await replica()];
  await own.restart({ selfRepair: { scrubIntervalMs: 200 } });
  own.repairFrom(peer);
  await until(() => expect(own.state.integrity.status().verifiedAtMs).not.toBeNull());
  await Promise.all([once(own.state.integrity, 'repaired'), own.corrupt(10)]);
  expect(own.read(10)).toEqual(contentOf(10));
});

it('a pass saves its position at a stop, and resumes there', async () => {
  const own = await replica(1000);
  await writeScrubMark(own.directory, { verifiedAtMs: 5, position: { key: keyOf(500).toString(), versions: 500 } });
  await own.restart(DAILY);
  await until(() => expect(own.state.integrity.status().passProgress).toBeGreaterThan(0.51));
  await own.restart();
  const { verifiedAtMs, position } = await readScrubMark(own.directory);
  expect(verifiedAtMs).toBe(5);
  expect(position?.versions).toBeGreaterThan(510);
  expect(position?.key).toBe(keyOf(position?.versions ?? 0).toString());
});

it('the time of the last pass survives a restart', async () => {
  const own = await replica();
  await own.state.integrity.verify();
  const { verifiedAtMs, verifiedBytes } = own.state.integrity.status();
  expect(verifiedBytes).toBe(own.state.mvcc.stats().bytes);
  await own.restart();
  expect(own.state.integrity.status().verifiedAtMs).toBe(verifiedAtMs ?? Number.NaN);
});

it('a state with a saved index opens with a corrupt value, and repairs it', async () => {
  const [own, peer] = [await replica(), await replica()];
  await own.restart({ indexedRecords: 10 });
  await until(() => expect(existsSync(`${own.directory.current}.index`)).toBe(true));
  await own.corrupt(10);
  for (const _start of [1, 2]) {
    await own.restart({ indexedRecords: 10 });
    await own.lacksCopies();
  }
  own.repairFrom(peer);
  await own.healthy();
  expect(own.read(10)).toEqual(contentOf(10));
});
