import { expect, it } from 'vitest';
import { machines, startAll } from '../machines.js';

it('a standby forwards proposals, refuses reads, and replaces a lost voter from a snapshot', async () => {
  const [a, b, c, d] = await machines(3);
  await startAll([a, b, c, d]);
  expect([await b.add('one'), await d.add('two')]).toEqual([1, 2]);
  await expect(d.words()).rejects.toMatchObject({
    code: 'standby',
    outcome: 'not-applied',
    voters: [a.url, b.url, c.url],
  });
  expect((await d.replica.members.list()).map(({ role }) => role)).toEqual(['voter', 'voter', 'voter', 'standby']);
  await d.fill();
  await a.replica.stop();
  await d.becomes('voter');
  expect(d.log).toContain('snapshot installed');
  expect(await d.words()).toEqual(await b.words());
  expect((await d.replica.explain()).decisions.join()).toContain(new URL(d.url).host);
});
