import { expect, it } from 'vitest';
import { startReplica } from '../../src/index.js';
import { machines, PATIENCE, SECRET, startAll } from '../machines.js';

const NEXT = 'the next secret of the tests';

it.each([[[]], [[SECRET, undefined]], [Array(9).fill(SECRET)]])(
  'a bad list of secrets is refused (%#)',
  async (secret) => {
    const [a] = await machines(1);
    await expect(startReplica({ ...a.options, secret })).rejects.toThrow(/^secret: /);
  },
);

it('all machines keep writing while the secret is changed on one at a time', { tags: ['slow'] }, async () => {
  const [a, b, c, d] = await machines(3);
  const all = [d, a, b, c];
  await startAll(all, { policy: { standbySyncIntervalMs: 500 } });
  for (const secret of [[NEXT, SECRET], NEXT]) {
    for (const machine of all) {
      await machine.replica.stop();
      machine.replica = await startReplica({ ...machine.options, secret });
      for (const one of all) await expect.poll(() => one.add('word'), PATIENCE).toBeGreaterThan(0);
    }
  }
  await d.wipe();
  await expect(d.start()).rejects.toMatchObject({ code: 'wrong-secret' });
  d.replica = await startReplica({ ...d.options, secret: [SECRET, NEXT] });
  await expect.poll(() => d.add('word'), PATIENCE).toBeGreaterThan(0);
});
