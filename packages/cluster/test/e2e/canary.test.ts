// What the first member of a release shows, while commands go on.
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { type Commands, defineState, type StateDefinition, type TypedReplica } from '../../src/index.js';
import { PATIENT } from '../bank.js';
import { type Machine, machines, PATIENCE } from '../machines.js';
import { deploy } from './deploy.js';

type Lobby = Record<string, Set<string>>;
type Rules = { join(state: Lobby, name: string, entry: { version: number }): number } & Commands<Lobby>;
type Release = StateDefinition<Lobby, Rules>;

const FOR_ROLLOUT = { ...PATIENT, forRollout: true };
const SLOW = { tags: ['slow'] };

const reference = readFileSync(new URL('../../REFERENCE.md', import.meta.url), 'utf8');
const documented: Pick<Rules, 'join'> & { migrate(state: Lobby, version: number): void } = new Function(
  `return { ${reference.match(/`(join: .*?)`/)?.[1]}, ${reference.match(/```js\n(migrate[^`]*)```/)?.[1]} }`,
)();

const joinInto = (field: string) => (state: Lobby, name: string) => state[field]?.add(name).size ?? 0;
const release = (field: string, join: Rules['join'], migrate?: typeof documented.migrate): Release =>
  defineState({ initial: { [field]: new Set() } as Lobby, commands: { join }, migrate });
const first = release('players', joinInto('players'));

const replicaOf = ({ replica }: Machine) => replica as unknown as TypedReplica<Lobby, Rules>;
const namesAt = (machine: Machine, field: string) =>
  replicaOf(machine).read((state) => [...(state[field] ?? [])], PATIENT);

/** Three members of the first release. Players join at the last one, and at the first while that is stopped. */
async function startLobby(state = first) {
  const [a, b, c] = await machines(3);
  await Promise.all([a, b, c].map((machine) => deploy(machine, state, { version: 1 })));
  const joined: string[] = [];
  let isOpen = true;
  const load = (async () => {
    while (isOpen) {
      const name = `p${joined.length}`;
      const tryAt = (machine: Machine) => replicaOf(machine).propose('join', name, { id: name, timeoutMs: 1000 });
      if (
        await tryAt(c)
          .catch(() => tryAt(a))
          .catch(() => 0)
      )
        joined.push(name);
    }
  })();
  const close = async (): Promise<string[]> => {
    const { length } = joined;
    await expect.poll(() => joined.length, PATIENCE).toBeGreaterThan(length);
    isOpen = false;
    await load;
    return joined;
  };
  onTestFinished(() => {
    isOpen = false;
  });
  await expect.poll(() => joined.length, PATIENCE).toBeGreaterThan(0);
  return { a, b, c, close };
}

it("the reference's rename keeps every command of its rollout, and raises no alarm", SLOW, async () => {
  const { a, b, c, close } = await startLobby();
  const renamed = release('members', documented.join, documented.migrate);
  for (const machine of [a, b, c]) await (await deploy(machine, renamed, { version: 2 })).ready(FOR_ROLLOUT);
  const joined = await close();
  for (const machine of [a, b, c]) {
    expect(await namesAt(machine, 'members')).toEqual(joined);
    expect(machine.log.join()).not.toContain('differs');
  }
});

it('a rename whose command knows only the new name stops at its canary', async () => {
  const { a, b, c, close } = await startLobby();
  const canary = await deploy(a, release('members', joinInto('members'), documented.migrate), { version: 2 });
  const isReady = canary.ready(FOR_ROLLOUT).then(
    () => true,
    () => false,
  );
  const outvoted = expect.poll(() => canary.status().difference?.outvoted, PATIENCE).toEqual([a.url]);
  expect(await Promise.race([isReady, outvoted.then(() => false)])).toBe(false);
  await expect(canary.ready({ forRollout: true, timeoutMs: 1000 })).rejects.toThrow(
    /version 1 on .*, .* and version 2 on .*\. Stop the deploy, and roll back to version 1/,
  );
  const joined = await close();
  for (const machine of [b, c]) expect(await namesAt(machine, 'players')).toEqual(joined);
});

it('a bug that only the canary has does not claim that its command was not applied', SLOW, async () => {
  const { a, b, close } = await startLobby();
  await close();
  const canary = await deploy(
    a,
    release('players', (state) => (state['guests'] as Set<string>).size),
    { version: 2 },
  );
  // Until then, the leader applies the canary's commands and answers them.
  await canary.ready(PATIENT);
  await expect(canary.propose('join', 'late', PATIENT)).rejects.toMatchObject({ code: 'refused', outcome: 'unknown' });
  expect(await namesAt(b, 'players')).toContain('late');
});

it('two upgraded members that share a bug outvote nobody, and hold the rollout', SLOW, async () => {
  const { a, b, c, close } = await startLobby();
  const joined = await close();
  const forgetful = release('members', joinInto('members'), documented.migrate);
  for (const machine of [a, b]) await (await deploy(machine, forgetful, { version: 2 })).ready(FOR_ROLLOUT);
  await replicaOf(c).propose('join', 'late', PATIENT);
  await expect.poll(() => replicaOf(a).status().difference, PATIENCE).toMatchObject({ members: [c.url], outvoted: [] });
  await expect(replicaOf(b).ready({ forRollout: true, timeoutMs: 2000 })).rejects.toThrow('roll back to version 1');
  expect(await namesAt(c, 'players')).toEqual([...joined, 'late']);
});

it('a field that the former code creates by itself raises no alarm when initial lists it', SLOW, async () => {
  const join: Rules['join'] = (state, name) => {
    if (name === 'host') state['hosts'] ??= new Set();
    return joinInto('players')(state, name);
  };
  const { a, b, close } = await startLobby(release('players', join));
  await close();
  const listed = defineState({
    initial: { players: new Set(), hosts: new Set() } as Lobby,
    commands: { join },
    migrate: (state) => (state['hosts'] ??= new Set()),
  });
  const canary = await deploy(a, listed, { version: 2 });
  await canary.propose('join', 'host', PATIENT);
  await canary.ready(FOR_ROLLOUT);
  expect([a, b].map(({ log }) => log.join().includes('differs'))).toEqual([false, false]);
});

it('queries on a canary see its new top-level field, and it can be rolled back', SLOW, async () => {
  const { a, b, close } = await startLobby();
  const joined = await close();
  const next = defineState({
    initial: { players: new Set(), hosts: new Set(['first']) } as Lobby,
    commands: first.commands,
    migrate: (state) => (state['hosts'] ??= new Set()),
  });
  await (await deploy(a, next, { version: 2 })).ready(FOR_ROLLOUT);
  expect([await namesAt(a, 'hosts'), await namesAt(b, 'hosts')]).toEqual([['first'], []]);
  await deploy(a, first, { version: 1 });
  expect(await replicaOf(a).read((state) => state, PATIENT)).toEqual({ players: new Set(joined) });
});
