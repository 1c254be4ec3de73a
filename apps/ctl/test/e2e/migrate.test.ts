/** One move from a running etcd, step by step. It runs with the etcd that is first in PATH, 3.4 to 3.7. */
import {
  AlarmAction,
  AlarmType,
  AuthService,
  DeleteRangeRequest,
  LeaseService,
  MaintenanceService,
  PutRequest,
  StatusCode,
  WatchCreateRequest,
  WatchService,
} from '@understudy/protocol';
import { freePorts, lacks, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Captured, capture } from '../capture.js';
import { ALL, bytes, compact, deleteRange, put, range, Side, txn } from './live-move.js';

const { leaseGrant, leaseTimeToLive } = LeaseService.methods;
const CLOSED = { code: StatusCode.UNAVAILABLE, text: expect.stringContaining('is migrating from etcd') };

interface Run {
  readonly ended: Promise<Captured>;
  says(text: RegExp): Promise<unknown>;
  interrupt(): Promise<Captured>;
}

describe.skipIf(lacks('etcd'))('a move from a running etcd', { concurrent: false }, () => {
  let etcd: Side;
  let other: Side;
  let ours: Side;
  const runs: Run[] = [];
  let following: Run;
  let compacted: number;

  function migrate(...words: string[]): Run {
    const interrupted = new AbortController();
    const said = { out: '', err: '', isOver: false };
    const ended = capture(['migrate', ...etcd.flags('source'), ...ours.flags('target'), ...words], {
      interrupted: interrupted.signal,
      onStdout: (out) => Object.assign(said, { out }),
      onStderr: (err) => Object.assign(said, { err }),
    }).finally(() => Object.assign(said, { isOver: true }));
    const says = async (text: RegExp) => {
      await waitUntil(`${text}`, () => said.isOver || text.test(said.out + said.err)).catch(() => undefined);
      expect(said.out + said.err).toMatch(text);
    };
    const interrupt = () => {
      interrupted.abort();
      return ended;
    };
    runs.push({ ended, says, interrupt });
    return { ended, says, interrupt };
  }

  async function refusal(...words: string[]): Promise<string> {
    const run = migrate(...words);
    await run.says(/Error: |Migrating from/);
    return (await run.interrupt()).stderr;
  }

  const write = (key: string, value = '', lease = 0n) =>
    etcd.call(put, { key: bytes(key), value: bytes(value), lease });
  const status = async () => (await migrate('status').ended).stdout;
  const inStep = async () => expect.poll(status, { timeout: 60_000 }).toContain(`revision: ${await etcd.revision()}\n`);

  beforeAll(async () => {
    // Small requests, so that one revision takes several steps.
    const flags = ['--bcrypt-cost=4', '--heartbeat-interval=20', '--election-timeout=200', '--max-request-bytes=8192'];
    [etcd, other, ours] = [
      await Side.prepare('etcd'),
      await Side.prepare('etcd'),
      await Side.prepare('understudy', { flags }),
    ];
    await Promise.all([etcd, other, ours].map((side) => side.start()));
    await etcd.call(leaseGrant, { id: -77n, ttl: 3600 });
    for (const key of ['kept', 'changed', 'changed', 'vanishes', 'reborn']) await write(key, 'first');
    await write('leased', '', -77n);
    await etcd.call(compact, { revision: 4 });
    await Promise.all([etcd.enableAuth('old'), ours.enableAuth('new')]);
  });

  afterAll(async () => {
    await Promise.all(runs.map((run) => run.interrupt()));
    await Promise.all([etcd, other, ours].map((side) => side?.remove()));
  });

  test('a wrong source is refused, and no move begins', async () => {
    expect(await refusal(`--from=${ours.first.clientUrl}`)).toMatch(/is a server of Understudy/);
    expect(await refusal(`--from=127.0.0.1:${await freePorts(1)}`)).toMatch(/no etcd answers: .*ECONNREFUSED/);
    expect(await refusal('--from=ftp://127.0.0.1')).toMatch(/--from takes endpoints such as/);
    expect(await refusal('--from-user=root:wrong')).toMatch(/authentication failed.*check --from-user/);
    expect(await refusal('--from-user=')).toMatch(/give a user with the role root/);
    expect(await refusal('cutover')).toMatch(/not migrating from etcd/);
    expect(await status()).toBe('this cluster is not migrating from etcd\n');
  });

  test('while it follows, clients are refused with the reason, and so is a second ctl', async () => {
    const createRequest = WatchCreateRequest.create(ALL);
    const watch = (await ours.at()).open(WatchService.methods.watch, { createRequest });
    await watch.take();
    following = migrate();
    await following.says(/In step at revision 7/);
    await expect(watch.take()).rejects.toMatchObject(CLOSED);
    await expect(ours.call(range, ALL)).rejects.toMatchObject(CLOSED);
    await expect(ours.call(put, { key: bytes('k') })).rejects.toMatchObject(CLOSED);
    await expect(ours.call(txn)).rejects.toThrow('rpc not supported for learner');
    expect(await refusal()).toMatch(/another ctl runs this migration, on .*, pid \d+/);

    const success = Array.from({ length: 100 }, (_, at) => ({
      requestPut: PutRequest.create({ key: bytes(`many/${at}`), value: bytes('x'.repeat(200)) }),
    }));
    await etcd.call(txn, {
      success: [...success, { requestDeleteRange: DeleteRangeRequest.create({ key: bytes('changed') }) }],
    });
    await inStep();
    expect(await status()).toMatch(/^following etcd [0-9a-f]+: revision 8 of 8, 0 behind\n/);
  });

  test('it goes on after an interruption in which etcd has compacted, and only with the same etcd', async () => {
    expect(await following.interrupt()).toMatchObject({ code: 5, stderr: expect.stringContaining('at revision 8') });
    await etcd.call(deleteRange, { key: bytes('reborn'), rangeEnd: bytes('w') });
    for (const key of ['changed', 'changed', 'later']) await write(key, 'second');
    compacted = await etcd.revision();
    await etcd.call(compact, { revision: compacted, physical: true });
    await write('reborn', 'again');
    expect(await refusal(`--from=${other.first.clientUrl}`)).toMatch(
      /is a member of etcd cluster \w+, but the migration is from/,
    );
    following = migrate();
    await following.says(/from revision 9 on\n.*In step at revision 13/s);
  });

  test('a cutover fences etcd, and an abort gives it back', async () => {
    const cutover = migrate('cutover');
    await cutover.says(/Both sides have the hash \d+ at revision 13, compacted at 12; took 1 lease, 1 user, 1 role/);
    expect(await following.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('cutover has taken over') });
    await expect(write('fenced')).rejects.toThrow(/corrupt/);
    expect(await migrate('abort').ended).toMatchObject({ code: 0 });
    expect(await cutover.ended).toMatchObject({ code: 1 });
    await etcd.call(leaseGrant, { id: 2n ** 62n + 1n, ttl: 600 });
    await write('given-back', '', 2n ** 62n + 1n);
    await expect(ours.call(range, ALL)).rejects.toMatchObject(CLOSED);
  });

  test('a write after the proof voids it, and the cluster opens only when etcd is known to have stopped', async () => {
    await migrate().says(/In step/);
    await etcd.addUser('ann', 'secret');
    const cutover = migrate('cutover');
    await cutover.says(/Waiting for etcd to stop: .* answers/);
    expect((await cutover.interrupt()).stderr).toMatch(
      /etcd takes no writes until you run "ctl migrate cutover" again/,
    );
    const [fence] = await (await etcd.at()).corruptAlarms();
    await etcd.call(MaintenanceService.methods.alarm, {
      ...fence,
      action: AlarmAction.DEACTIVATE,
      alarm: AlarmType.CORRUPT,
    });
    await write('late');
    const blind = migrate('cutover', '--from-user=root:wrong');
    await blind.says(/Error: |Stop every/);
    expect(await blind.interrupt()).toMatchObject({ stdout: '', stderr: expect.stringContaining('check --from-user') });
    const again = migrate('cutover');
    await again.says(
      /^Leave etcd running: etcd has taken writes, up to revision 15.*at revision 15, compacted at 12; took 2 leases, 2 users/s,
    );
    const expected = await etcd.view(compacted);

    etcd.first.process.signal('SIGSTOP');
    await again.says(/n1 may still run \(.*accepts connections.*--assume-stopped=n1/);
    await again.interrupt();
    await etcd.kill();
    expect(await migrate('cutover', '--down-for=1s').ended).toMatchObject({
      stdout: expect.stringMatching(/open at revision 15\netcd's users and passwords have replaced/),
      stderr: expect.stringContaining('no member of etcd confirms the proof of revision 15'),
    });
    expect(await migrate('cutover').ended).toMatchObject({ code: 0, stdout: expect.stringContaining('is open') });

    ours.usePassword('old');
    expect(await waitUntil('the leases run', () => ours.view(compacted))).toEqual(expected);
    expect((await ours.call(leaseTimeToLive, { id: -77n })).ttl).toBeGreaterThan(3500);
    await ours.call(AuthService.methods.authenticate, { name: 'ann', password: 'secret' });
    expect(await ours.call(put, { key: bytes('own') })).toMatchObject({ header: { revision: 16 } });
    expect(await refusal('abort')).toMatch(/is open.*snapshot export/);
  });
});
