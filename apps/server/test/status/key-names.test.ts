// The names of keys in the status and the events of a whole server, and who sees them.
import { Client } from '@understudy/client';
import { waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Observation } from '../e2e/observation.js';
import { base64, jsonCall } from '../json-call.js';
import { startLoneServer } from '../lone-server.js';

/** The user `reader` may read `secret/`, and `writer` may only write it. */
async function begin(version: number, ...flags: string[]) {
  const lone = await startLoneServer([`--max-cluster-version=${version}`, ...flags]);
  onTestFinished(() => lone.end());
  const { member } = lone.services;
  await waitUntil('the version is raised', () => member.state.version === version);
  const auth = (path: string, body: object) => jsonCall(lone.clientUrl, `/v3/auth/${path}`, body);
  for (const [name, permType] of [['root'], ['reader', 'READ'], ['writer', 'WRITE']]) {
    await auth('user/add', { name, password: 'pw' });
    await auth('role/add', { name });
    if (permType)
      await auth('role/grant', { name, perm: { permType, key: base64('secret/'), range_end: base64('secret0') } });
    await auth('user/grant', { user: name, role: name });
  }
  await auth('enable', {});
  const as = (user: string) => {
    const deps = { endpoints: [lone.clientUrl], auth: { user, password: 'pw' } };
    const client = new Client(deps);
    onTestFinished(() => client.close());
    const observe = (): Observation => {
      const observation = new Observation(deps);
      onTestFinished(() => observation.close());
      return observation;
    };
    return { client, observe };
  };
  return { lone, member, root: as('root'), reader: as('reader'), writer: as('writer') };
}

async function fillAndDelete(client: Client, prefix: string, count = 10): Promise<number> {
  await Promise.all(Array.from({ length: count }, (_, n) => client.put(`${prefix}${n}`, '')));
  return (await client.delete({ prefix })).header.revision;
}

const lastDeletion = async (observation: Observation, revision: number) =>
  (await observation.until('the event', ({ events }) => events.at(-1)?.deletion?.revision === revision)).events.at(-1);

it('a deletion names its keys only to those who may read them, and not to the log', async () => {
  const { member, root, reader, writer } = await begin(6);
  const logged = vi.spyOn(member.logger, 'info');
  const early = writer.observe();
  await early.until('it runs', () => true);
  // Enough keys to be deleted in steps.
  const revision = await fillAndDelete(writer.client, 'secret/"a b"\n/', 4100);
  for (const { observe } of [root, reader]) {
    expect(await lastDeletion(observe(), revision)).toMatchObject({
      kind: 'deletion',
      user: 'writer',
      text: `deleted 4100 keys under secret/\\x22a\\x20b\\x22\\x0a/ at revision ${revision}`,
      deletion: { count: 4100, ranges: [{ key: expect.toSatisfy((key: Uint8Array) => key.length === 14) }] },
    });
  }
  for (const observation of [early, writer.observe()]) {
    expect(await lastDeletion(observation, revision)).toMatchObject({
      user: 'writer',
      text: `deleted 4100 keys at revision ${revision}`,
      deletion: { ranges: [] },
    });
    expect(JSON.stringify(observation.pictures)).not.toContain('secret/');
  }
  expect(logged).toHaveBeenCalledWith({ code: 'audit', user: 'writer', count: 4100, revision }, expect.any(String));
  const wide = await fillAndDelete(root.client, 's');
  expect((await lastDeletion(reader.observe(), wide))?.deletion?.ranges).toEqual([]);
});

it('constant deletions share their log entries, and leave the election to an observer', async () => {
  const { member, root } = await begin(6, '--max-request-bytes=8000');
  const observation = root.observe();
  await observation.until('it runs', () => true);
  const entriesBesideWrites = (): number => member.node.appliedIndex - member.state.mvcc.revision;
  const [before, beganMs] = [entriesBesideWrites(), performance.now()];
  const apps = Array.from({ length: 30 }, async (_, app) => {
    for (let n = 0; n < 5; n++) await fillAndDelete(root.client, `jobs/${app}/`);
  });
  await Promise.all(apps);
  await lastDeletion(observation, member.state.mvcc.revision);
  expect(entriesBesideWrites() - before).toBeLessThan(3 + (performance.now() - beganMs) / 500);
  const { events } = await root.client.ladder.picture();
  expect(events.filter(({ kind }) => kind === 'deletion')).toHaveLength(100);
  expect(events.some(({ kind }) => kind === 'election')).toBe(true);
});

it('a cluster of version 5 records no deletion, also not after its version is raised', async () => {
  const { lone, root } = await begin(5);
  await lone.restart(['--cluster-version-delay=1h']);
  const { member } = lone.services;
  await waitUntil(
    'the member supports version 6',
    () => member.state.members.get(member.id)?.protocol?.versions?.max === 6,
  );
  await fillAndDelete(root.client, 'old/');
  expect(member.state.version).toBe(5);
  await member.changeTable('raiseVersion', { version: 6 });
  const revision = await fillAndDelete(root.client, 'new/');
  await lastDeletion(root.observe(), revision);
  expect(member.state.ladder.events.after(0).filter((event) => 'ranges' in event)).toHaveLength(1);
});

it('the largest prefixes are counted only for root, and only if the quota is nearly full', async () => {
  const { member, root, reader } = await begin(5, '--quota-backend-bytes=100000');
  const count = vi.spyOn(member.state.mvcc, 'largestPrefixes');
  const seenBy = async ({ client }: typeof root) => (await client.ladder.picture()).state.status?.largestPrefixes;
  for (let n = 0; n < 7; n++) await root.client.put('secret/log', 'v'.repeat(10_000));
  expect(await seenBy(root)).toBeUndefined();
  await root.client.put('other', 'v'.repeat(15_000));
  const observation = reader.observe();
  await observation.until('the warning', ({ state }) => state.notes.some((note) => note.includes('nearly full')));
  expect(count).not.toHaveBeenCalled();
  expect(
    (await seenBy(root))?.items.map(({ prefix, historyBytes }) => [Buffer.from(prefix).toString(), historyBytes]),
  ).toEqual([
    ['', 60_336],
    ['secret/log', 60_336],
    ['other', 0],
  ]);
  expect(await seenBy(reader)).toBeUndefined();
});
