/** Who may serve during a migration, whatever interrupts it. It runs with the etcd that is first in PATH. */
import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { AuthService, Compare, CompareTarget, LeaseService, PutRequest } from '@understudy/protocol';
import { lacks, ServerProcess, waitUntil } from '@understudy/testbed';
import { describe, expect, onTestFinished, test } from 'vitest';
import { capture } from '../capture.js';
import {
  ALL,
  bytes,
  CTL,
  deleteRange,
  put,
  range,
  type Side,
  says,
  sideOfTest,
  startMigrate,
  txn,
} from './live-move.js';

const FLAGS = ['--bcrypt-cost=4', '--heartbeat-interval=100', '--election-timeout=1000'];
const CLOSED = [...FLAGS, '--await-migration'];
const LOCK = bytes('lock');
const { leaseGrant } = LeaseService.methods;

/** Clients with both lists of endpoints. Each writes, and competes for one lock, at one side after the other. */
class Clients {
  readonly acknowledged: { key: string; side: Side }[] = [];
  readonly grants: { side: Side; revision: number }[] = [];
  mostHolders = 0;
  #holders = 0;
  #isOver = false;
  readonly #running: Promise<unknown>;

  constructor(sides: readonly Side[], leases: readonly bigint[]) {
    this.#running = Promise.all(leases.map((lease) => this.#run(sides, lease)));
    onTestFinished(() => this.stop());
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }

  async areServedBy(side: Side): Promise<void> {
    const { length } = this.grants;
    await waitUntil(
      'the lock changes hands',
      () => this.grants.slice(length).filter((grant) => grant.side === side).length > 3,
    );
  }

  async #run(sides: readonly Side[], lease: bigint): Promise<void> {
    let holds = false;
    for (let round = 0; !this.#isOver; round++, await sleep(10)) {
      const side = sides[round % sides.length] as Side;
      try {
        const key = `key/${lease}/${round}`;
        await side.call(put, { key: bytes(key) });
        this.acknowledged.push({ key, side });
        // So a holder keeps the lock for as long as no side accepts writes.
        if (holds) this.#holders--;
        const wasHolder: boolean = holds;
        holds = false;
        await this.#release(side, lease);
        holds = !wasHolder && (await this.#acquire(side, lease));
      } catch {
        // That side is closed, fenced or down.
      }
    }
  }

  async #acquire(side: Side, lease: bigint): Promise<boolean> {
    const { succeeded, header } = await side.call(txn, {
      compare: [Compare.create({ key: LOCK, target: CompareTarget.CREATE, createRevision: 0 })],
      success: [{ requestPut: PutRequest.create({ key: LOCK, lease }) }],
    });
    if (!succeeded) return false;
    this.grants.push({ side, revision: header?.revision ?? 0 });
    this.mostHolders = Math.max(this.mostHolders, ++this.#holders);
    return true;
  }

  /** Also after a grant whose answer was lost. */
  async #release(side: Side, lease: bigint): Promise<void> {
    await side.call(txn, {
      compare: [Compare.create({ key: LOCK, target: CompareTarget.LEASE, lease })],
      success: [{ requestDeleteRange: deleteRange.input.create({ key: LOCK }) }],
    });
  }
}

async function wipe(side: Side): Promise<void> {
  await side.kill();
  for (const { dataDir } of side.members) await rm(dataDir, { recursive: true });
  await side.start();
}

async function startBoth(voters = 1): Promise<[Side, Side]> {
  const etcd = await sideOfTest('etcd', { voters, flags: FLAGS });
  const ours = await sideOfTest('understudy', { voters, flags: CLOSED });
  return Promise.all([etcd.start(), ours.start()]);
}

/** ctl kills itself as it prints `line`, so it has not begun the next step. */
async function crashAt(line: RegExp, etcd: Side, ours: Side, ...words: string[]): Promise<void> {
  const hook = `for (const out of [process.stdout, process.stderr]) {
    const write = out.write.bind(out);
    out.write = (text) => [write(text), ${line}.test(text) && process.kill(process.pid, 'SIGKILL')][0];
  }`;
  const flags = [...etcd.flags('source'), ...ours.flags('target')];
  const ctl = new ServerProcess(process.execPath, [
    `--import=data:text/javascript,${encodeURIComponent(hook)}`,
    CTL,
    'migrate',
    ...flags,
    ...words,
  ]);
  ctl.start();
  onTestFinished(async () => void (await ctl.end('SIGKILL')));
  await says(ctl, line);
  await ctl.exited();
}

describe.skipIf(lacks('etcd'))('a migration', { timeout: 900_000 }, () => {
  test('that is interrupted at each step loses no write, and gives no lock to two holders', async () => {
    const [etcd, ours] = await startBoth(3);
    const leases = [1n, 2n, 3n];
    for (const id of leases) await etcd.call(leaseGrant, { id, ttl: 3600 });
    const clients = new Clients([etcd, ours], leases);
    const follow = () => says(startMigrate(etcd, ours), /In step/);
    const abort = async (): Promise<void> => {
      const ctl = startMigrate(etcd, ours, 'abort');
      expect(await ctl.exited(), ctl.output).toMatchObject({ code: 0 });
      await clients.areServedBy(etcd);
    };
    await clients.areServedBy(etcd);

    for (const step of [/Migrating from/, /Copying a snapshot/, /In step/]) {
      await crashAt(step, etcd, ours);
      await abort();
    }
    for (const step of [/Fenced etcd/, /Both sides/, /Stop every/]) {
      await follow();
      await crashAt(step, etcd, ours, 'cutover');
      if (step.test('Stop every')) await wipe(ours);
      await abort();
    }

    await follow();
    await etcd.cluster.member('n3').process.stop();
    await says(startMigrate(etcd, ours, 'cutover', '--dry-run'), /Error: member n3 of etcd is unreachable/);
    await etcd.start();

    // A supervisor restarts etcd, and later the operator aborts while it is stopped.
    const waiting = startMigrate(etcd, ours, 'cutover', '--down-for=1m');
    await says(waiting, /Stop every/);
    await etcd.kill();
    await says(waiting, /must stay down/);
    await etcd.start();
    await etcd.kill();
    await says(startMigrate(etcd, ours, 'abort'), /Error: no etcd answers.*start etcd/);
    expect(await waiting.exited()).toMatchObject({ code: 1 });
    await etcd.start();
    await abort();

    await follow();
    for (const step of [/Fenced etcd/, /Both sides/, /Stop every/]) await crashAt(step, etcd, ours, 'cutover');
    await expect
      .poll(async () => (await capture([...ours.flags('target'), 'status', '-w', 'json'])).stdout, {
        timeout: 60_000,
        interval: 1000,
      })
      .toContain('cutover-interrupted');
    await Promise.all([etcd.kill(), ours.kill()]);
    await ours.start();
    await crashAt(/must stay down/, etcd, ours, 'cutover');
    const last = startMigrate(etcd, ours, 'cutover', '--down-for=1h');
    await says(last, /must stay down/);
    await crashAt(/is open/, etcd, ours, 'cutover', '--etcd-stopped');
    expect(await last.exited(), last.output).toMatchObject({ code: 0 });
    // The flag stays in place, and an etcd that comes back stays fenced.
    await ours.kill();
    await Promise.all([ours.start(), etcd.start()]);
    await clients.areServedBy(ours);
    await clients.stop();

    const { acknowledged, grants, mostHolders } = clients;
    const stored = new Set((await ours.call(range, ALL)).kvs.map(({ key }) => Buffer.from(key).toString()));
    expect(acknowledged.map(({ key }) => key).filter((key) => !stored.has(key))).toEqual([]);
    expect(acknowledged.findLastIndex(({ side }) => side === etcd)).toBeLessThan(
      acknowledged.findIndex(({ side }) => side === ours),
    );
    const revisions = grants.map(({ revision }) => revision);
    expect([mostHolders, revisions]).toEqual([1, [...new Set(revisions)].sort((a, b) => a - b)]);
    console.log(`${acknowledged.length} acknowledged writes, ${grants.length} grants of the lock`);
  });

  test('imports no user change from behind the fence of etcd 3.4 or 3.5, also if it is resumed', async ({ skip }) => {
    const [etcd, ours] = await startBoth();
    if (!/^3\.[45]\./.test((await (await etcd.at()).status()).version))
      skip('this etcd checks permissions behind the fence');
    const { userGrantRole, userGet, userChangePassword, authenticate } = AuthService.methods;
    await etcd.addUser('app', 'first');
    await Promise.all([etcd.enableAuth('old'), ours.enableAuth('new')]);
    await says(startMigrate(etcd, ours), /In step/);
    await crashAt(/Fenced etcd/, etcd, ours, 'cutover');
    await etcd.call(userChangePassword, { name: 'app', password: 'second' });
    await says(startMigrate(etcd, ours, 'abort'), /permissions: user app has a new password\..*takes writes again/s);
    await says(startMigrate(etcd, ours), /In step/);
    await crashAt(/Fenced etcd/, etcd, ours, 'cutover');
    await etcd.call(userGrantRole, { user: 'app', role: 'root' });
    const cutover = startMigrate(etcd, ours, 'cutover', '--down-for=1s');
    await says(cutover, /permissions: user app was granted the role root\..*Stop every/s);
    await etcd.addUser('late', 'secret');
    await says(cutover, /role root; user late was added\./);
    await etcd.kill();
    await says(cutover, /is open/);
    ours.usePassword('old');
    expect((await ours.call(userGet, { name: 'app' })).roles).toEqual([]);
    await ours.call(authenticate, { name: 'app', password: 'second' });
  });

  test('that has missed many bytes in few revisions resumes from a snapshot', async () => {
    const [etcd, ours] = await startBoth();
    await etcd.call(put, { key: LOCK });
    await crashAt(/In step/, etcd, ours);
    for (let at = 0; at < 50; at++) await etcd.call(put, { key: LOCK, value: Buffer.alloc(1_000_000) });
    await says(startMigrate(etcd, ours), /Copying a snapshot of revision 52, from revision 3 on.*In step/s);
  });
});
