import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { isUnused } from '@understudy/cluster/internal/directory';
import type { MemberRecord } from '@understudy/cluster/internal/tables';
import { expect, it } from 'vitest';
import { directoryWith, filesIn } from '../../cluster/test/files.js';
import { clusterFromFlags, namedMembers } from '../src/initial-cluster.js';
import { restoreFounder } from '../src/restore-founder.js';
import { smallSnapshot } from './small-snapshot.js';

const initialCluster = namedMembers('a=http://127.0.0.1:1', false);
const [member] = clusterFromFlags({ initialCluster, clusterToken: 'test' }).members as [MemberRecord];
const restore = (chunks: AsyncIterable<Uint8Array>, path: string) =>
  restoreFounder(chunks, path, member, { policy: null, restoredFrom: 'a'.repeat(16) });

it('a snapshot is restored only if its hash is right, and other files stay', async () => {
  const path = await directoryWith({ notes: 'mine' });
  const bytes = await buffer(smallSnapshot());
  await expect(restore(Readable.from([bytes.fill(0, bytes.length - 32)]), path)).rejects.toThrow('its hash');
  expect(await filesIn(path)).toEqual({ notes: 'mine' });
  await restore(smallSnapshot(), path);
  expect(await isUnused(path)).toBe(false);
  expect(await filesIn(path)).toMatchObject({ notes: 'mine' });
});

it.each(['member/wal/identity', 'member/state/CURRENT'])('a member with %s is not replaced', async (name) => {
  const path = await directoryWith({ [name]: 'newer' });
  await expect(restore(smallSnapshot(), path)).rejects.toThrow('has the data of a member');
  expect(await filesIn(path)).toEqual({ [name]: 'newer' });
});
