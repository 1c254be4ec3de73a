// One cluster through its life, as observers see it: three voters, a learner and a standby; then users; then the leader
// is lost, and then the quorum.
import { connect } from 'node:http2';
import { Client, type ClientDeps } from '@understudy/client';
import {
  AlarmAction,
  AlarmType,
  GRPC_PREFIX_BYTES,
  MaintenanceService,
  Observation as Message,
  ObserverService,
} from '@understudy/protocol';
import { TestCluster, type TestMember } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { leaderOf, namesIn, Observation } from './observation.js';

const ROOT = { user: 'root', password: 'r' };
const ADA = { user: 'ada', password: 'a' };

let cluster: TestCluster;
const open: { close(): Promise<void> }[] = [];

function clientOf(members: readonly TestMember[], login: Partial<ClientDeps> = {}, timeoutMs = 60_000): Client {
  const client = new Client({ endpoints: members.map(({ clientUrl }) => clientUrl), ...login }, { timeoutMs });
  open.push(client);
  return client;
}

function observe({ clientUrl }: TestMember, login: Partial<ClientDeps> = {}, findVoters = false): Observation {
  const observation = new Observation({ endpoints: [clientUrl], ...login }, { findVoters });
  open.push(observation);
  return observation;
}

const voters = (): TestMember[] => cluster.members.filter(({ name, process }) => name[0] === 'n' && process.running);

async function follower(): Promise<TestMember> {
  const leader = leaderOf(await clientOf(voters(), { auth: ROOT }).ladder.picture());
  return voters().find(({ name }) => name !== leader) as TestMember;
}

beforeAll(async () => {
  const policy = '--policy=activeSize=3 failoverAfter=60s stabilizationTime=300ms standbySyncInterval=500ms';
  cluster = await TestCluster.start({ flags: [policy, '--bcrypt-cost=4'] });
  const learner = await cluster.prepareMember('l1');
  // No event may have this password.
  await clientOf(voters()).ladder.add({ peerUrls: [learner.peerUrl.replace('//', '//u:secret@')], role: 'learner' });
  learner.process.start();
  (
    await cluster.prepareMachine('s1', ['--zone=west', `--join=${voters().map(({ clientUrl }) => clientUrl)}`])
  ).process.start();
});

afterAll(async () => {
  await Promise.all(open.map((each) => each.close()));
  await cluster?.stop();
});

describe('the stream', () => {
  it('is the same at every voter, at a learner and at a standby', async () => {
    for (const machine of cluster.members) {
      const observation = observe(machine);
      const { state } = await observation.until(
        `${machine.name} shows all`,
        ({ state }) =>
          state.standbys[0]?.connected === true &&
          state.reports.filter(({ diskBytes, freeBytes = 0 }) => diskBytes > 0 && freeBytes > 0).length === 4 &&
          state.condition === 'healthy',
      );
      expect(state).toMatchObject({
        confirmed: true,
        summary: '3 of 3 voters answer; the cluster survives 1 failure.',
        status: { failureTolerance: 1 },
        standbys: [{ name: 's1', zone: 'west' }],
        policy: expect.arrayContaining([expect.objectContaining({ name: 'failoverAfter', value: '1m' })]),
      });
      for (const { version, startedMs } of state.reports) {
        expect(version).toMatch(/^\d+\.\d+\.\d+/);
        expect(Date.now() - startedMs).toBeLessThan(600_000);
      }
      await observation.close();
    }
  });

  it('comes over gRPC too, also from a standby', async () => {
    for (const name of ['l1', 's1']) {
      const session = connect(cluster.member(name).clientUrl);
      onTestFinished(() => session.destroy());
      const { path } = ObserverService.methods.observe;
      const call = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
      // An empty message.
      call.end(new Uint8Array(GRPC_PREFIX_BYTES));
      let bytes = Buffer.alloc(0);
      for await (const chunk of call) {
        bytes = Buffer.concat([bytes, chunk]);
        if (bytes.length >= GRPC_PREFIX_BYTES + bytes.readUInt32BE(1)) break;
      }
      const { state, whole } = Message.decode(bytes.subarray(GRPC_PREFIX_BYTES).subarray(0, bytes.readUInt32BE(1)));
      expect([whole, state?.status?.members.length]).toEqual([true, 4]);
    }
  });

  it('has the requests of each member in its series, and an observed cluster at rest writes nothing', async () => {
    const busy = await follower();
    const client = clientOf([busy]);
    const observation = observe(cluster.member('l1'));
    for (let n = 0; n < 7; n++) await client.put('key', String(n));
    const { id, appliedIndex } = await cluster.status(busy);
    const { state } = await observation.until('seven writes', ({ series, state: { status } }) => {
      if ((status?.lastIndex ?? 0) < appliedIndex) return false;
      // The leader records that a new member is up only after it is stable, and at most every two seconds.
      if (!status?.members.every(({ closeMs }) => closeMs > 3500)) return false;
      const samples = series.find((each) => each.id === Number(id))?.samples ?? [];
      return samples.reduce((sum, { writes, writeUs }) => sum + (writeUs > 0 ? writes : 0), 0) >= 7;
    });
    const later = await observation.until('two seconds', (picture) => picture.state.timeMs > state.timeMs + 2000);
    expect(later.state.status?.lastIndex).toBe(state.status?.lastIndex);
    await observation.close();
  });
});

it('a what-if of too many words is refused', async () => {
  const peerUrls = Array.from({ length: 1001 }, (_, at) => `http://127.0.0.1:${at + 1}`);
  await expect(clientOf(voters()).ladder.whatIf({ command: { type: 'add', peerUrls } })).rejects.toThrow(
    'at most 1000',
  );
});

describe('with users', () => {
  let root: Client;
  let anonymous: Observation;

  beforeAll(async () => {
    root = clientOf(voters(), { auth: ROOT });
    anonymous = observe(await follower());
    await anonymous.until('it runs', () => true);
    for (const { user, password } of [ROOT, ADA]) await root.auth.userAdd(user, { password });
    await root.auth.userGrantRole('root', 'root');
    await root.auth.roleAdd('apps');
    await root.auth.roleGrantPermission('apps', 'read', { prefix: 'app/' });
    await root.auth.userGrantRole('ada', 'apps');
    await root.auth.enable();
  });

  it('a stream without a user ends, and a wrong password opens none', async () => {
    expect(await anonymous.ended).toMatchObject({ message: 'etcdserver: user name is empty' });
    for (const name of ['l1', 's1', 'n1']) {
      const at = (login: Partial<ClientDeps>) => clientOf([cluster.member(name)], login).ladder.picture();
      await expect(at({})).rejects.toThrow('user name is empty');
      await expect(at({ auth: { ...ADA, password: 'x' } })).rejects.toThrow('authentication failed');
      await expect(at({ token: 'x.1' })).rejects.toThrow('invalid auth token');
    }
  });

  it('a stream ends when its password is changed', async () => {
    await root.auth.userAdd('bob', { password: 'b' });
    const observation = observe(cluster.member('l1'), { auth: { user: 'bob', password: 'b' } });
    await observation.until('it runs', () => true);
    await root.auth.userChangePassword('bob', 'c');
    expect(await observation.ended).toMatchObject({ message: expect.stringContaining('authentication failed') });
  });

  it('a token stands for its user, who is told its roles and ranges', async () => {
    const ada = clientOf(voters(), { token: await clientOf(voters()).auth.logIn('ada', 'a') });
    const { permissions, ...who } = await ada.auth.whoAmI();
    expect(who).toMatchObject({ authEnabled: true, user: 'ada', roles: ['apps'], admin: false });
    expect(permissions.map(({ key, rangeEnd }) => `${Buffer.from(key)} ${Buffer.from(rangeEnd)}`)).toEqual([
      'app/ app0',
    ]);
    expect(await root.auth.whoAmI()).toMatchObject({ user: 'root', admin: true });
    expect((await ada.ladder.picture()).state.confirmed).toBe(true);
    await expect(ada.ladder.pause()).rejects.toThrow('permission denied');
  });

  it('a command is an event with its user; one that is refused or changes nothing is none', async () => {
    const via = await follower();
    const client = clientOf([via], { auth: ROOT });
    // Then the member has a picture from before the commands.
    await observe(via, { auth: ROOT }).until('it runs', () => true);
    await client.ladder.resume();
    await expect(client.ladder.setPolicy({ activeSize: '99' })).rejects.toThrow('activeSize');
    await client.ladder.setPolicy({ maxReaders: '7' });
    const { events } = await client.ladder.picture();
    expect(events.filter(({ kind }) => kind === 'command').map(({ text, user }) => `${user}: ${text}`)).toEqual([
      expect.stringMatching(/^: member add --peer-urls=[^@\s]+ --learner$/),
      ': user add root',
      ': user add ada',
      ': user grant-role root root',
      ': role add apps',
      ': role grant-permission apps read app/ app0',
      ': user grant-role ada apps',
      ': auth enable',
      'root: user add bob',
      'root: user passwd bob',
      'root: policy set maxReaders=7',
    ]);
    expect(events.at(-1)?.member).toBe(via.name);
  });

  it('an alarm of the store is in the state with what to do, and in the events', async () => {
    const observation = observe(await follower(), { auth: ADA });
    const memberId = (await root.ladder.status()).leader;
    await root.call(MaintenanceService.methods.alarm, {
      action: AlarmAction.ACTIVATE,
      memberId,
      alarm: AlarmType.NOSPACE,
    });
    const told = (outcome: string) =>
      observation.until(outcome, ({ events }) =>
        events.some((each) => each.type === 'NOSPACE' && each.outcome === outcome),
      );
    expect((await told('raised')).state).toMatchObject({
      condition: 'degraded',
      alarms: [{ kind: 'NOSPACE', advice: expect.stringContaining('ctl alarm disarm') }],
    });
    await root.maintenance.disarm();
    await told('cleared');
  });

  it('the loss of the leader goes as it was foretold, and its observer goes on elsewhere, with all events', async () => {
    await root.ladder.standbyApprove('s1');
    const before = await clientOf(voters(), { auth: ADA }).ladder.picture();
    const lost = cluster.member(leaderOf(before) as string);
    const policy = { failoverAfter: '3s' };
    const foretold = await root.ladder.whatIf({ fail: [lost.name], policy });
    expect(foretold).toMatchObject({ lowestTolerance: 0, losesQuorum: false });
    const observation = observe(lost, { auth: ADA }, true);
    await observation.until('it runs', () => true);
    await root.ladder.setPolicy(policy);
    await lost.process.end('SIGKILL');

    const { events, state } = await observation.until('the standby votes', ({ events }) =>
      events.some(({ type }) => type === 'swap'),
    );
    expect(observation.pictures.some(({ lost }) => lost !== undefined)).toBe(true);
    expect(observation.pictures.some(({ state }) => state.next.some(({ type }) => type === 'swap'))).toBe(true);
    expect(state.status?.failureTolerance).toBe(1);
    expect(events.slice(0, before.events.length)).toEqual(before.events);
    const since = events.slice(before.events.length);
    const decisions = since
      .filter(({ kind, outcome }) => kind === 'decision' && outcome === 'done')
      .map(({ type }) => type);
    expect(decisions).toEqual(['reserve', 'activate', 'swap']);
    expect(foretold.steps.map(({ type }) => type).filter((type) => decisions.includes(type))).toEqual(decisions);
    expect(since.map(({ text }) => text)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(`leads in term \\d+, after ${lost.name}$`),
        `${lost.name} is down`,
      ]),
    );
  });

  it('without a quorum a user still logs in, is told what to do, and gets nothing else', async () => {
    const [left, gone] = voters() as [TestMember, TestMember];
    const standby = await cluster.prepareMachine('s2', [`--join=${left.peerUrl}`]);
    standby.process.start();
    await observe(standby, { auth: ADA }).until('it stands by', ({ state }) => state.standbys[0]?.connected === true);
    await Promise.all([gone, cluster.member('s1')].map(({ process }) => process.end('SIGKILL')));
    for (const member of [left, cluster.member('l1'), standby]) {
      const picture = await observe(member, { auth: ADA }).until(
        'no quorum',
        ({ state }) => state.condition === 'no-quorum',
      );
      expect(picture.state).toMatchObject({
        confirmed: false,
        summary: expect.stringContaining(
          `${member === standby ? left.name : member.name} reaches 1 of 3 voters, and a leader needs 2`,
        ),
        advice: [
          expect.stringContaining(`Start ${gone.name} or s1 again`),
          expect.stringMatching(/ctl recover.*last term [1-9]/),
        ],
        status: { leader: 0, failureTolerance: 0 },
      });
      expect(namesIn(picture, 'voter')).toEqual([left.name, gone.name, 's1']);
      expect(picture.events.map(({ type }) => type)).toContain('activate');
    }
    await observe(left, { auth: ADA }).until('its knowledge ages', ({ state }) => state.ageMs > 500);
    await expect(clientOf([left], { auth: { ...ADA, password: 'x' } }).ladder.picture()).rejects.toThrow(
      'authentication failed',
    );
    await expect(clientOf([left], { auth: ADA }, 300).get('app/a', { consistency: 'serializable' })).rejects.toThrow();
  });
});
