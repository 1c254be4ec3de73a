import { cp, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Authority } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { recoverReplica } from '../../src/index.js';
import { type Machine, machines, PATIENCE, startAll } from '../machines.js';

it('a wiped voter returns as a new member, and all survive a restart with a longer list', async () => {
  const [a, b, c, d, e] = await machines(3);
  await startAll([a, b, c]);
  await a.add('kept');
  await a.wipe();
  await a.start();
  expect(a.replica.status().role).toBe('standby');
  await a.becomes('voter');
  const all = [a, b, c, d, e];
  await Promise.all([a, b, c].map(({ replica }) => replica.stop()));
  await startAll(all, { peers: all.map(({ url }) => url) });
  expect(await e.add('new')).toBe(2);
  expect(await a.words()).toEqual(['kept', 'new']);
});

it('an operator adds a learner, promotes it, and removes the leader, which stands by', async () => {
  const [a, b, c, d] = await machines(3);
  await startAll([a, b, c, d]);
  await a.add('one');
  await d.replica.members.addLearner(`${d.url}/`);
  await d.becomes('learner');
  expect(await d.words()).toEqual(['one']);
  await expect(b.replica.members.addLearner(d.url)).rejects.toMatchObject({ code: 'refused', outcome: 'not-applied' });
  await b.replica.setPolicy({ paused: true });
  await b.replica.members.promote(d.url);
  await d.becomes('voter');
  const leader = [a, b, c, d].find(({ replica }) => replica.status().isLeader) as Machine;
  await leader.replica.members.remove(leader.url);
  await leader.becomes('standby');
  expect(await leader.add('two')).toBe(2);
  await expect(d.replica.members.promote(leader.url)).rejects.toMatchObject({ code: 'unknown-member' });
});

it('the last machine cannot leave; with a standby, it hands over its data and ends', async () => {
  const [a, b, c] = await machines(1);
  await startAll([a], { policy: { ...a.options.policy, activeSize: 1 } });
  await a.add('one');
  await expect(a.replica.leave()).rejects.toMatchObject({ code: 'refused' });
  await startAll([b, c]);
  await c.replica.leave();
  await a.replica.leave();
  await a.replica.ended;
  expect(a.log).toContainEqual(expect.stringContaining('peers lists only this machine'));
  expect(await b.words()).toEqual(['one']);
  expect(await b.replica.members.list()).toMatchObject([{ url: b.url, role: 'voter', isLeader: true }]);
});

it('a survivor is recovered, its standby follows it, and a former voter is refused', async () => {
  const [a, b, c, d] = await machines(3);
  await startAll([a, b, c, d]);
  await a.add('one');
  await expect(recoverReplica(a.options)).rejects.toMatchObject({ code: 'in-use' });
  await expect(recoverReplica(d.options)).rejects.toMatchObject({ code: 'unusable-directory' });
  await Promise.all([a, b, c].map(({ replica }) => replica.stop()));
  await recoverReplica(a.options);
  await startAll([a]);
  expect(await d.add('two')).toBe(2);
  await expect(b.start()).rejects.toMatchObject({
    code: 'unusable-directory',
    message: expect.stringContaining('was recovered'),
  });
});

it('a recovery repeats no term that the lost voters used without the survivor', async () => {
  const [a, b, c] = await machines(3);
  await startAll([a, b, c]);
  await a.add('one');
  await a.replica.stop();
  for (let elections = 0; elections < 3; elections++) {
    await Promise.all([b, c].map(({ replica }) => replica.stop()));
    await startAll([b, c]);
  }
  const lostTerm = b.replica.status().term;
  await Promise.all([b, c].map(({ replica }) => replica.stop()));
  await recoverReplica(a.options);
  await startAll([a]);
  expect(a.replica.status().term).toBeGreaterThan(lostTerm);
});

it('the copy of a running member is refused, but a member may move', async () => {
  const [a, b, c, d] = await machines(3);
  await startAll([a, b, c], { policy: {} });
  await c.add('one');
  await c.replica.stop();
  await cp(c.directory, d.directory, { recursive: true });
  await startAll([c]);
  await expect(d.start()).rejects.toMatchObject({
    code: 'unusable-directory',
    message: expect.stringContaining('is a copy'),
  });
  await c.replica.stop();
  await d.start({ directory: c.directory });
  await expect
    .poll(() => a.replica.members.list(), PATIENCE)
    .toContainEqual(expect.objectContaining({ url: d.url, role: 'voter' }));
  expect(await d.words()).toEqual(['one']);
});

it('members, standbys and their calls work over TLS', async () => {
  const [a, b, c] = await machines(2, 'https');
  const ca = new Authority(dirname(a.directory));
  const { certFile, keyFile } = ca.sign('replica');
  const tls = { cert: await readFile(certFile), key: await readFile(keyFile), ca: await readFile(ca.caFile) };
  await startAll([a, b, c], { tls, policy: { activeSize: 2 } });
  expect(await c.add('one')).toBe(1);
  expect(await b.words()).toEqual(['one']);
});

it('a new cluster gets the newest cluster version, unless a member holds it back', { tags: ['slow'] }, async () => {
  const [a, b] = await machines(2);
  await Promise.all([a.start(), b.start({ maxClusterVersion: 5 })]);
  const plan = async () => (await a.replica.explain()).plan.join('\n');
  await expect.poll(plan, PATIENCE).toContain(`not yet 6: ${new URL(b.url).host} has maxClusterVersion: 5`);
  expect(a.replica.status().clusterVersion).toBe(5);
  await b.replica.stop();
  await b.start();
  await expect.poll(() => b.replica.status().clusterVersion, PATIENCE).toBe(6);
});
