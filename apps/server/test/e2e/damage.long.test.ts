// Damage to the files of members of a live three-voter cluster: each heals from its peers, without an operator, and
// serves what was acknowledged and nothing else.
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { expectEventually, TestCluster, type TestMember } from '@understudy/testbed';
import { afterEach, expect, it } from 'vitest';
import {
  type Damage,
  fileClass,
  filesOf,
  inflict,
  planClassDamages,
  randomFrom,
  resolveDamage,
} from '../damage/damage-plan.js';
import { VerdictTable } from '../damage/verdict-table.js';
import { base64, jsonCall } from '../json-call.js';
import { WriteLoad } from './write-load.js';

const DAMAGES = 30;
const VOTERS = 3;
const SEED = 20_261_121;
const HEAL_MS = 90_000;
const FLAGS = ['--snapshot-count=300', '--snapshot-catchup-entries=3000', '--ballast-bytes=0'];

let cluster: TestCluster | null = null;
afterEach(() => cluster?.stop());

/** Whether it has said so in a line of its log since. */
function said({ process }: TestMember, words: string, since: string): boolean {
  const timeOf = (line: string): string => /"ts":"([^"]*)"/.exec(line)?.[1] ?? '';
  return process.output.split('\n').some((line) => line.includes(words) && timeOf(line) >= since);
}

const RECOVERS = 'this member recovers';
const REFETCHED = 'had lost is refetched';
const REBUILT = 'set aside and rebuilt';

/** It serves, has no damage left to make good, and holds every acknowledged write, read from its own state. */
async function healed(member: TestMember, load: WriteLoad, since: string): Promise<void> {
  const { process, clientUrl } = member;
  await process.answers(`${clientUrl}/health`, HEAL_MS);
  const whole = (): boolean => !said(member, RECOVERS, since) || said(member, REFETCHED, since);
  await expectEventually(`${member.name} has everything back`, whole, HEAL_MS);
  const expected = new Map([...load.acknowledged].map(([key, { value }]) => [base64(key), base64(value)]));
  let wrong: string[] = [];
  const same = async (): Promise<boolean> => {
    const range = { key: base64('load/'), range_end: base64('load0'), serializable: true };
    const { body } = await jsonCall(clientUrl, '/v3/kv/range', range);
    const found = new Map((body['kvs'] as { key: string; value: string }[]).map(({ key, value }) => [key, value]));
    wrong = [...expected].filter(([key, value]) => found.get(key) !== value).map(([key]) => key);
    return wrong.length === 0;
  };
  await expectEventually('every acknowledged write is there', same, HEAL_MS).catch((error: Error) => {
    throw new Error(`${error.message}: ${wrong.length} of ${expected.size} are missing or wrong`);
  });
}

/** Starts a member that was damaged, and says how it healed. */
async function restart(member: TestMember, load: WriteLoad): Promise<string> {
  const since = new Date().toISOString();
  member.process.start();
  await healed(member, load, since);
  if (said(member, RECOVERS, since)) return 'refetched';
  return said(member, REBUILT, since) ? 'built again' : 'harmless';
}

/** `damage`: null if there is no such file now: a state that was rebuilt has no tables yet. */
async function damageMember(
  member: TestMember,
  older: string,
  damage: Damage | null,
  load: WriteLoad,
): Promise<string> {
  const changed = damage !== null && (await inflict(member.dataDir, older, damage));
  const verdict = await restart(member, load);
  if (damage === null) return 'no such file';
  return changed ? verdict : 'no change';
}

/** The whole list, with whom each befalls in turn. */
async function planOf(members: readonly TestMember[], olders: ReadonlyMap<string, string>) {
  const [first] = members as [TestMember];
  const older = olders.get(first.name) as string;
  // While there are no writes.
  await first.process.end('SIGKILL');
  const drawn = await planClassDamages(first.dataDir, older, DAMAGES - VOTERS, randomFrom(SEED));
  first.process.start();
  await first.process.answers(`${first.clientUrl}/health`, HEAL_MS);
  return drawn.map((planned, i) => ({ member: members[i % VOTERS] as TestMember, planned }));
}

/** Loses the newest entries too. Damage to entries that the state has flushed is harmless, and needs no peer. */
async function loseLog(member: TestMember, load: WriteLoad): Promise<string> {
  await load.more(20);
  await member.process.end('SIGKILL');
  const segments = (await filesOf(member.dataDir)).filter((file) => fileClass(file) === 'wal: segment');
  for (const file of segments) await rm(join(member.dataDir, file));
  return restart(member, load);
}

it(`${DAMAGES} damages to members of a live cluster: all heal from their peers, and none is served`, async () => {
  cluster = await TestCluster.start({ voters: VOTERS, flags: FLAGS });
  const client = new Client({ endpoints: cluster.endpoints });
  const load = new WriteLoad(client, 1, 200);
  const table = new VerdictTable();
  const faults: string[] = [];
  await load.more(300);
  const olders = new Map<string, string>();
  for (const member of cluster.members) {
    await member.process.end('SIGKILL');
    const older = join(cluster.directory, `${member.name}-older`);
    await cp(member.dataDir, older, { recursive: true });
    olders.set(member.name, older);
    member.process.start();
    await healed(member, load, new Date().toISOString());
  }
  await load.more(300);
  for (const { member, planned } of await planOf(cluster.members, olders)) {
    const older = olders.get(member.name) as string;
    await member.process.end('SIGKILL');
    const damage = await resolveDamage(member.dataDir, older, planned);
    try {
      table.add(planned.fileClass, planned.kind, await damageMember(member, older, damage, load));
    } catch (error) {
      faults.push(
        `${planned.kind} of ${damage?.file}: ${(error as Error).message}\n${member.process.output.slice(-3000)}`,
      );
      break;
    }
    await load.more(20);
  }
  expect(faults).toEqual([]);
  const lostLogs: string[] = [];
  for (const member of cluster.members) {
    const verdict = await loseLog(member, load);
    // It may have flushed its state just before it was killed.
    lostLogs.push(verdict === 'harmless' ? await loseLog(member, load) : verdict);
  }
  await load.stop();
  await client.close();
  console.log(`${table}\n${load.acknowledged.size} acknowledged writes meanwhile`);
  expect(lostLogs).toEqual(Array(VOTERS).fill('refetched'));
  expect(table.count('no such file')).toBeLessThan(DAMAGES / 10);

  // Counted apart: without either copy of the identity it is not known which member this was.
  const lost = cluster.member('n2');
  await lost.process.end('SIGKILL');
  await rm(join(lost.dataDir, 'member', 'wal', 'identity'), { recursive: true });
  await rm(join(lost.dataDir, 'member', 'wal', 'segments'), { recursive: true });
  lost.process.start();
  expect(await lost.process.exited()).toMatchObject({ code: 1 });
  expect(lost.process.output).toMatch(/it is not known which member the log in \S+ is of: .*add it again/);
}, 900_000);
