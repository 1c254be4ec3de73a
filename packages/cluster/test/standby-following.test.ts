/** A standby's loop, link and watches together, on a fake clock. The test plays the members. */
import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import type { StandbyInfo } from '../src/directory/standby-info.js';
import { proofOf } from '../src/peers/secret-proof.js';
import { formatId } from '../src/records/member-id.js';
import type { ClusterReport } from '../src/records/member-view.js';
import type { StandbyInstruction, StandbyReport } from '../src/records/standby-messages.js';
import type { StandbyMachine } from '../src/standby/contracts.js';
import { watchVoter } from '../src/standby/leader-watch.js';
import { type ConnectToMember, linkToLeader } from '../src/standby/registration-link.js';
import { StandbyLoop } from '../src/standby/standby-loop.js';
import { outcomeAfter, pass, useFakeClock } from './fake-clock.js';
import { clusterReport, memberView, spyLogger } from './fixtures.js';

const REGISTRATION = formatId(0xaa);
const IDS = [1, 2, 3];
const VOTERS = IDS.map((id) => memberView(id));
const MACHINE = {
  name: 's',
  peerUrls: ['http://s:2380'],
  clientUrls: [],
  zone: '',
  standbyOnly: false,
  formerIds: [],
  join: [],
};
const OTHER_BOOTSTRAP = { founders: { [formatId(1)]: 'other' } };

const ledBy = (id: number, more: Partial<ClusterReport> = {}) =>
  clusterReport(VOTERS, { leaderId: formatId(id), founders: { [formatId(1)]: 'd1' }, ...more });

async function standBy(reports = [ledBy(1)], machine: Partial<StandbyMachine> = {}) {
  useFakeClock();
  const streams: { url: string; reports: StandbyReport[]; instructions: PassThrough }[] = [];
  const world = { reports, saved: [] as StandbyInfo[], disk: Promise.resolve() };
  const connect: ConnectToMember = (url) => {
    const stream = { url, reports: [] as StandbyReport[], instructions: new PassThrough({ objectMode: true }) };
    const closed = Promise.withResolvers<string>();
    streams.push(stream);
    return {
      stream: Object.assign(stream.instructions, {
        send: async (report: StandbyReport) => void stream.reports.push(report),
      }),
      opened: Promise.resolve(true),
      closed: closed.promise,
      close(reason) {
        closed.resolve(reason);
        stream.instructions.destroy();
      },
    };
  };
  const own = { ...MACHINE, ...machine };
  const loop = new StandbyLoop(
    {
      logger: spyLogger(),
      link: linkToLeader(own, connect),
      watch: watchVoter(connect),
      find: async () => world.reports,
      save: (info) => world.disk.then(() => void world.saved.push(info)),
    },
    own,
    { registration: REGISTRATION, cluster: ledBy(1) },
  );
  const ended = loop.run();
  onTestFinished(() => loop.stop());
  await pass(10);
  const streamTo = (id: number) =>
    streams.findLast(({ url, instructions }) => url === `http://n${id}:2380` && !instructions.destroyed);

  /** The member names itself as the leader, unless `more` says otherwise. */
  function say(id: number, more: Partial<StandbyInstruction> = {}, raftTerm = 3): Promise<void> {
    const members = IDS.map((one) => ({ ...memberView(one), id: one }));
    const usual = {
      header: { memberId: id, raftTerm },
      clusterId: 12,
      members,
      leader: id,
      configIndex: 9,
      nextCheckMs: 300,
    };
    (streamTo(id) ?? expect.unreachable()).instructions.write({ ...usual, ...more });
    return pass(500);
  }

  return { loop, ended, world, say, lastReportTo: (id: number) => streamTo(id)?.reports.at(-1) };
}

it('a standby registers with the leader, watches the other voters, and closes all streams when it stops', async () => {
  const { loop, say, lastReportTo } = await standBy(undefined, { standbyOnly: true });
  const report = { registration: REGISTRATION, clusterId: 12, standbyOnly: true, leaving: false };
  expect(IDS.map(lastReportTo)).toMatchObject([report, { watch: true }, { watch: true }]);
  expect(await outcomeAfter(0, loop.joined)).toBe('pending');
  await say(1);
  expect(loop.registered).toBe(true);
  loop.stop();
  await pass(1000);
  expect(IDS.filter(lastReportTo)).toEqual([]);
});

it('a standby is no longer registered if the leader stops answering', async () => {
  const { loop, say } = await standBy();
  for (let answers = 0; answers < 12; answers++) await say(1);
  await pass(4500);
  expect(loop.registered).toBe(true);
  await pass(500);
  expect(loop.registered).toBe(false);
});

it.each<Partial<StandbyInstruction>>([
  { leader: 2 },
  { removal: { reason: 'refused', text: 'no' } },
  { activation: { memberId: 4, token: '', configIndex: 9 } },
  { challenge: Uint8Array.of(1) },
])('the instruction %o neither registers nor activates a standby', async (instruction) => {
  const { loop, ended, say } = await standBy();
  await say(1, instruction);
  expect([loop.registered, loop.registration, await outcomeAfter(0, ended)]).toEqual([false, REGISTRATION, 'pending']);
});

it('a standby proves all its secrets', async () => {
  const secrets = [Buffer.from('old'), Buffer.from('new')];
  const challenge = Uint8Array.of(1);
  const { say, lastReportTo } = await standBy(undefined, { secrets });
  const [first, second] = secrets.map((secret) => proofOf(secret, challenge, lastReportTo(1) as StandbyReport));
  await say(1, { challenge });
  expect(lastReportTo(1)).toMatchObject({ proof: first, moreProofs: second });
});

it('a clone reports its new registration only when that is durable', async () => {
  const { loop, world, say, lastReportTo } = await standBy();
  const written = Promise.withResolvers<void>();
  world.disk = written.promise;
  await say(1, { removal: { reason: 'duplicate', text: 'a copy' } });
  expect(lastReportTo(1)).toBeUndefined();
  written.resolve();
  await pass(500);
  expect(loop.registration).not.toBe(REGISTRATION);
  expect([lastReportTo(1)?.registration, world.saved.at(-1)?.registration]).toEqual([
    loop.registration,
    loop.registration,
  ]);
});

it('a standby follows and stores the newest report that names a leader', async () => {
  const { world } = await standBy([
    ledBy(1),
    ledBy(2, { appliedIndex: 11 }),
    ledBy(3),
    ledBy(0, { leaderId: '', appliedIndex: 12 }),
  ]);
  expect(world.saved.map(({ cluster }) => cluster?.leaderId)).toEqual([formatId(1), formatId(2)]);
});

it.each([{ clusterId: formatId(13) }, OTHER_BOOTSTRAP])(
  'a standby sends neither reports nor clients to a cluster with %o',
  async (other) => {
    const { loop, lastReportTo } = await standBy([ledBy(1, other)]);
    expect([lastReportTo(1), loop.cluster]).toEqual([undefined, ledBy(1)]);
    expect(loop.foreignUrls).toContain('http://n1:2379');
    expect(loop.outage).toContain('another one does');
  },
);

it.each([
  ['follows a leader that is announced in a later term', 4, {}, [ledBy(2)], 2],
  ['ignores an announcement from a term that it knows', 3, {}, [ledBy(2)], 1],
  ['ignores an announcement from another cluster', 4, { clusterId: 13 }, [], 1],
  ['takes back an announcement from another bootstrap', 4, {}, [ledBy(2, OTHER_BOOTSTRAP)], 1],
])('a standby %s', async (_, term, more, reports, leader) => {
  const { loop, world, say, lastReportTo } = await standBy();
  await say(3, { leader: 1 });
  world.reports = reports;
  await say(2, more, term);
  expect(loop.cluster?.leaderId).toBe(formatId(leader));
  expect(lastReportTo(2)?.name).toBe(leader === 2 ? 's' : '');
});

it.each([
  ['is activated at its former address', true, expect.objectContaining({ member: expect.anything() })],
  ['that was refused does not take the place of its original', false, 'pending'],
])('a standby %s', async (_, wasRegistered, expected) => {
  const { ended, world, say } = await standBy();
  if (wasRegistered) await say(1);
  const activated = memberView(4, { registration: REGISTRATION, directoryId: '', isLearner: true });
  world.reports = [ledBy(1, { members: [...VOTERS, activated] })];
  await say(1, { removal: { reason: 'refused', text: 'no' } });
  expect(await outcomeAfter(0, ended)).toEqual(expected);
});

it('a standby that leaves tells the leader before it ends', async () => {
  const { loop, ended, say, lastReportTo } = await standBy();
  loop.leave();
  await pass(500);
  expect(lastReportTo(1)?.leaving).toBe(true);
  await say(1, { removal: { reason: 'left', text: 'left' } });
  expect(await outcomeAfter(0, ended)).toBeNull();
});
