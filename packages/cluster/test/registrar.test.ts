import { describe, expect, it, vi } from 'vitest';
import { CurrentPolicy } from '../src/ladder/current-policy.js';
import { proofOf } from '../src/peers/secret-proof.js';
import { formatId } from '../src/records/member-id.js';
import type { StandbyInstruction, StandbyReport } from '../src/records/standby-messages.js';
import { Registrar } from '../src/registry/registrar.js';
import { TurnQueue } from '../src/registry/standby-batches.js';
import { pass, useFakeClock } from './fake-clock.js';
import { standbyReport } from './fixtures.js';
import { recordOf, type Script, scriptedMember } from './scripted-member.js';

const SECRET = Buffer.from('a secret of the tests');
const GUARDED = { secrets: [SECRET], requiresAuthentication: true };
const REFUSED = { isOpen: false, last: { removal: { reason: 'refused' } } };
const DUPLICATE = { isOpen: false, last: { removal: { reason: 'duplicate' } } };
const ELSEWHERE = { peerUrls: ['http://t:2380'] };
const AT_MEMBER = { peerUrls: ['http://n3:2380'] };
const UNTRUSTED = { untrusted: expect.any(String) };

async function lead(script?: Script) {
  const scripted = await scriptedMember(script);
  const policy = new CurrentPolicy(scripted.member);
  const registrar = new Registrar(scripted.member, () => policy.policy);

  async function connect(first: Partial<StandbyReport> = {}, isCertified = false) {
    const standby = {
      isOpen: true,
      last: undefined as StandbyInstruction | undefined,
      close: () => handler.onClose(),
      report(change: Partial<StandbyReport> = {}) {
        handler.onMessage(standbyReport({ ...first, ...change }));
        return pass(200);
      },
    };
    const handler = registrar.open(
      { send: (last) => Object.assign(standby, { last }).isOpen, end: () => Object.assign(standby, { isOpen: false }) },
      isCertified,
    );
    await standby.report();
    return standby;
  }

  return { ...scripted, registrar, connect, views: () => registrar.views(performance.now()) };
}

it.each<Partial<StandbyReport>>([
  { clusterId: 13 },
  { registration: 'aa' },
  { registration: formatId(0) },
  { registration: 'f'.repeat(16) },
  { peerUrls: [] },
  { peerUrls: ['file:///s'] },
  { peerUrls: Array(9).fill('http://s:1') },
  { clientUrls: ['s'] },
  { name: 's'.repeat(257) },
  { minProtocol: 0 },
  { minProtocol: 3, maxProtocol: 2 },
])('an invalid report is refused (%#)', async (report) => {
  const { connect, views } = await lead();
  expect(await connect(report)).toMatchObject(REFUSED);
  expect(views()).toEqual([]);
});

describe('a standby', () => {
  it('updates each field of its record, but cannot change its registration', async () => {
    const { connect, views } = await lead();
    const standby = await connect({ clusterId: 0 });
    const changed = {};
    for (const change of [{ standbyOnly: true }, { zone: 'west' }, { name: 't' }, ELSEWHERE]) {
      await standby.report(Object.assign(changed, change));
      expect(views()).toMatchObject([changed]);
    }
    await standby.report({ registration: formatId(0xbb) });
    expect(standby).toMatchObject(REFUSED);
  });

  it('is told of its reservation, and of its removal from the registry', async () => {
    const { connect, registrar } = await lead();
    const standby = await connect();
    const reservation = { registrationId: 0xaa, token: 5, term: 3, purpose: 'failover', forMemberId: 3 } as const;
    await registrar.reserve(reservation);
    await expect(registrar.reserve({ ...reservation, token: 6 })).rejects.toThrow('reserved');
    await pass(10);
    expect(standby.last?.reserved).toBe(true);
    await registrar.forget([0xaa]);
    await pass(10);
    expect(standby).toMatchObject({ isOpen: false, last: { removal: { reason: 'expired' } } });
  });

  it('counts as seen until its last stream closes, and again at an election', async () => {
    const { connect, views, node } = await lead();
    const [first, second] = [await connect(), await connect()];
    first.close();
    expect([first.isOpen, views()[0]?.connected]).toEqual([false, true]);
    second.close();
    await pass(600);
    expect(views()).toMatchObject([{ connected: false, lastSeenMs: 400 }]);
    for (const leader of [2, 1]) node.elect(leader);
    expect(views()).toMatchObject([{ lastSeenMs: 1000 }]);
  });

  it('is sent to the new leader, while a watcher stays connected', async () => {
    const { connect, node } = await lead();
    const earlier = [await connect({ watch: true }), await connect()];
    node.elect(2);
    const later = await connect({ registration: formatId(0xbb), ...ELSEWHERE });
    expect([...earlier, later]).toMatchObject([true, false, false].map((isOpen) => ({ isOpen, last: { leader: 2 } })));
  });

  it.each(['has no quorum', 'is replaced'])('is not registered by a leader that %s', async (fate) => {
    const { connect, node, views } = await lead();
    node.readBarrier = async () => (fate === 'is replaced' ? node.elect(2) : Promise.reject(new Error('timeout')));
    expect([(await connect()).isOpen, views()]).toEqual([false, []]);
  });

  it.each([
    ['was added at its URLs', {}, { last: { activation: { memberId: 4 } } }],
    ['was activated from it', { registration: formatId(0xaa) }, { last: { activation: { memberId: 4 } } }],
    ['was activated from another standby', { registration: formatId(0xbb) }, REFUSED],
    ['has run at its URLs', { directoryId: 'd' }, REFUSED],
    ['has its registration elsewhere', { registration: formatId(0xaa), ...ELSEWHERE }, REFUSED],
    ['runs with its registration', { registration: formatId(0xaa), directoryId: 'd', ...ELSEWHERE }, DUPLICATE],
  ])('is not registered beside a member that %s', async (_, record, expected) => {
    const { connect } = await lead({
      learners: [recordOf(4, { directoryId: '', peerUrls: ['http://s:2380'], ...record })],
    });
    expect(await connect()).toMatchObject(expected);
  });

  it.each([
    ['is a clone if the holder of its registration answers', true, DUPLICATE, 'http://s:2380'],
    ['has moved if the holder of its registration is unreachable', false, { isOpen: true }, 'http://t:2380'],
  ])('%s', async (_, answers, expected, url) => {
    const { connect, views } = await lead();
    const [holder, other] = [await connect(), await connect(ELSEWHERE)];
    expect(holder.last?.nextCheckMs).toBe(0);
    if (answers) await holder.report();
    await pass(2200);
    expect([other, views()]).toMatchObject([expected, [{ peerUrls: [url] }]]);
  });
});

describe('if machines must authenticate,', () => {
  it.each([
    ['the secret', [SECRET], SECRET, undefined],
    ['another secret', [SECRET], Buffer.from('other'), expect.stringContaining('differs')],
    ['a secret that the leader cannot check', [], SECRET, expect.stringContaining('has no secret')],
  ])('a standby with %s is told whether it is trusted', async (_, secrets, own, untrusted) => {
    const { connect, views } = await lead({ ...GUARDED, secrets });
    const standby = await connect({ proof: new Uint8Array(0) });
    await standby.report({ proof: proofOf(own, standby.last?.challenge ?? new Uint8Array(0), standbyReport()) });
    standby.close();
    expect(standby.last?.untrusted).toEqual(untrusted);
    expect(views()).toMatchObject([untrusted === undefined ? { untrusted } : UNTRUSTED]);
  });

  it.each([{}, { registration: formatId(0xbb) }, { leaving: true }])(
    'a stranger with %o displaces no standby',
    async (report) => {
      const { connect, views } = await lead(GUARDED);
      await connect({}, true);
      expect(await connect(report)).toMatchObject(REFUSED);
      expect(views()).toMatchObject([{ registrationId: 0xaa, connected: true, untrusted: undefined }]);
    },
  );

  it('a new connection inherits no trust, even before that is recorded', async () => {
    const { connect, views, node } = await lead(GUARDED);
    (await connect({}, true)).close();
    node.readBarrier = () => new Promise(() => undefined);
    await connect();
    expect(views()).toMatchObject([UNTRUSTED]);
  });

  it('only an authenticated machine deletes a registration', async () => {
    const { connect, views } = await lead(GUARDED);
    (await connect({}, true)).close();
    await connect({ leaving: true });
    expect(views()).toHaveLength(1);
    await connect({ leaving: true }, true);
    expect(views()).toEqual([]);
  });

  it('an approval holds for one registration at one address', async () => {
    const { connect, views, registrar } = await lead(GUARDED);
    (await connect()).close();
    await registrar.approve(views()[0] ?? expect.unreachable());
    expect(await connect(ELSEWHERE)).toMatchObject(REFUSED);
    expect(await connect()).toMatchObject({ isOpen: true, last: { untrusted: undefined } });
  });

  it('only a trusted machine with all URLs of a member shows that it is lost, and only to this leader', async () => {
    const { connect, registrar, node } = await lead(GUARDED);
    node.peers = { 3: { answeredMs: null } };
    await connect(AT_MEMBER);
    await connect({ peerUrls: [...AT_MEMBER.peerUrls, ...ELSEWHERE.peerUrls] }, true);
    expect([...registrar.lostMembers()]).toEqual([]);
    await registrar.approve(registrar.applicants(performance.now())[0] ?? expect.unreachable());
    expect(await connect(ELSEWHERE)).toMatchObject({ last: UNTRUSTED });
    await connect(AT_MEMBER);
    await pass(2000);
    expect([...registrar.lostMembers()]).toEqual([3]);
    for (const leader of [2, 1]) node.elect(leader);
    expect([...registrar.lostMembers()]).toEqual([]);
  });
});

it('work for many standbys is spread over turns, and done once for each', () => {
  useFakeClock();
  const items = Array.from({ length: 100 }, (_, at) => at);
  const handled: number[] = [];
  new TurnQueue<number>((item) => handled.push(item)).add([...items, ...items]);
  setImmediate(() => handled.push(-1));
  vi.runAllTimers();
  expect(handled).toEqual(items.toSpliced(64, 0, -1));
});
