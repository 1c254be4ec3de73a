import { Readable } from 'node:stream';
import { seededRandom, testSeed } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { type SnapshotChange, unpackSnapshot } from '../src/index.js';
import { encodeVersion, packVersions, surveyVersions } from '../src/internal/index.js';

const CHANGES = 20_000;
const random = seededRandom(testSeed());
const below = (limit: number): number => Math.floor(random() * limit);

/** Two changes in each revision, of few keys. */
const history = Array.from({ length: CHANGES }, (_, at): SnapshotChange => {
  const deleted = below(3) === 0;
  const lease = deleted || below(2) === 0 ? 0n : BigInt(at);
  const revisions = { modRevision: 2 + (at >> 1), sub: at % 2, createRevision: 2, version: 1 };
  return { key: Buffer.from(`k${below(3000)}`), value: Buffer.from(`${at}`), ...revisions, lease, deleted };
});
const versions = () =>
  Readable.from([history.slice(0, 777), history.slice(777)].map((part) => part.map(encodeVersion)));
const nameOf = ({ modRevision, sub }: SnapshotChange): string => `${modRevision}.${sub}`;

test.each([-1, 5000, Number.POSITIVE_INFINITY])(
  'a survey at revision %d keeps the live versions before it and all from there on, and knows their sum',
  async (compactRevision) => {
    const older = history.filter(({ modRevision }) => modRevision < compactRevision);
    const last = new Map(older.map((change) => [String(change.key), change]));
    const live = older.filter((change) => last.get(String(change.key)) === change && !change.deleted);

    const { keys, leasesInUse, sum, compact } = await surveyVersions(versions(), compactRevision);
    expect(keys).toBe(live.length);
    expect(leasesInUse).toEqual(new Set(live.map(({ lease }) => lease).filter((lease) => lease !== 0n)));
    const access = { authEnabled: false, authRevision: 1, users: [], roles: [] };
    const content = { revision: CHANGES, compactRevision: -1, leases: [], ...access };
    const kept: string[] = [];
    // The reader compares the sum.
    await unpackSnapshot(packVersions(content, compact(versions()), sum), (some) => {
      for (const change of some) kept.push(nameOf(change));
    });
    expect(kept).toEqual([...live, ...history.slice(older.length)].map(nameOf));
  },
);
