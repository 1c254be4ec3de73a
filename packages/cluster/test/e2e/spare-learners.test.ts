import { expect, it } from 'vitest';
import { machines, PATIENCE, startAll } from '../machines.js';

it('a spare machine can read when it is ready, and stays out once it has left or was removed', {
  tags: ['slow'],
}, async () => {
  const [a, b, c] = await machines(1);
  const options = { policy: { ...a.options.policy, activeSize: 1, spareLearners: true } };
  await startAll([a], options);
  await a.add('one');
  await startAll([b], options);
  expect(b.replica.status().role).toBe('learner');
  await b.wipe();
  await Promise.all([b.start(options), c.start(options)]);
  for (const { replica } of [b, c])
    expect(await replica.read(({ list }) => list, { timeoutMs: PATIENCE.timeout })).toEqual(['one']);

  await c.replica.leave();
  await a.replica.members.remove(b.url);
  await expect.poll(async () => (await a.replica.explain()).plan.join(), PATIENCE).toContain('removed by an operator');
  await expect.poll(() => b.replica.status().waitsFor, PATIENCE).toContain('not a learner');
  expect((await a.replica.members.list()).map(({ role }) => role)).toEqual(['voter', 'standby']);
});

it('setPolicy switches spare learners on and off', { tags: ['slow'] }, async () => {
  const [a, b] = await machines(1);
  await startAll([a, b], { policy: { activeSize: 1 } });
  await expect(a.replica.setPolicy({ spareLearners: 'yes' as never })).rejects.toThrow("true or false, not 'yes'");
  await b.replica.setPolicy({ spareLearners: true, paused: true });
  await a.replica.setPolicy({ paused: false });
  await b.becomes('learner');
  await a.replica.setPolicy({ spareLearners: false });
  await b.becomes('standby');
  await expect(b.words()).rejects.toMatchObject({ code: 'standby' });
});

it('a member warns of the settings in its policy option that are not in force, and of no others', async () => {
  const [a] = await machines(1);
  await startAll([a], { policy: { activeSize: 1, spareLearners: false } });
  await a.replica.setPolicy({ maxLearners: 2 });
  await a.replica.stop();
  await startAll([a], { policy: { maxLearners: 2, paused: false, failoverAfterMs: 5000, spareLearners: true } });
  expect(a.log.filter((line) => line.includes('setPolicy'))).toEqual([
    expect.stringContaining('In this one, failoverAfterMs is 15000, not 5000; spareLearners is false, not true.'),
  ]);
});
