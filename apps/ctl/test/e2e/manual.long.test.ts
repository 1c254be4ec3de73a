// Runs the commands of the manual's pages of tasks, as they stand there, on machines with a network of their own.
import { fileURLToPath } from 'node:url';
import { lacks, lacksReleases, releasedServer, releaseOf, ServerProcess } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { obstacle } from './machines.js';
import { blocksOf, Operator, read } from './manual.js';

const KEYS = 100_000;
const [START_VOTERS = ''] = blocksOf('machines.md');

/** One entry for each key, so that the log is cut and a learner needs a snapshot. */
const FILL = `
  const { Client } = await import('./packages/client/src/index.ts');
  const client = new Client({ endpoints: ['10.0.0.1', '10.0.0.2', '10.0.0.3'] }, { retry: 'at-least-once', timeoutMs: 60000 });
  let next = 0;
  const write = async () => { while (next < ${KEYS}) await client.put('key/' + next++, 'x'.repeat(100)); };
  await Promise.all(Array.from({ length: 500 }, write));
  await client.close();`;

/** Up to `count` values of 1 MB that do not compress. Ends with the first put that fails. */
const putLarge = (prefix: string, count: number): string => `
  for i in $(seq ${count}); do
    printf '{"key": "%s", "value": "%s"}' $(printf ${prefix}$i | base64) $(head -c 1000000 /dev/urandom | base64 -w 0) |
      curl -s --fail-with-body -d @- http://127.0.0.1:2379/v3/kv/put
  done`;

/** Three voters with one key, and further machines that run nothing yet. */
async function threeVoters(machines = 3): Promise<Operator> {
  const operator = await Operator.of(machines);
  await operator.follow(START_VOTERS);
  await operator.run(1, 'ctl put hello world');
  return operator;
}

const reason = await obstacle();
const title = `the manual${reason === undefined ? '' : ` (NOT TESTED: ${reason})`}`;

describe.skipIf(reason !== undefined)(title, { timeout: 600_000 }, () => {
  it('sets up three machines, a learner that copies 100,000 keys and is promoted, and a standby', async () => {
    const operator = await Operator.of(5);
    const next = read('machines.md');
    await operator.follow(next());
    expect(await operator.follow(next())).toMatch(/^OK\nCLUSTER\n/);

    const node = [process.execPath, '--conditions=@understudy/source', '--import=tsx', '--input-type=module'];
    const inRoot = ['env', `--chdir=${fileURLToPath(new URL('../../../..', import.meta.url))}`];
    const fill = new ServerProcess('nsenter', [...operator.machines.on(1), ...inRoot, ...node, '-e', FILL]);
    fill.start();
    expect(await fill.exited(), fill.output).toEqual({ code: 0, signal: null });
    expect(await operator.follow(next())).toBe('');
    await operator.follow(next());
    await operator.sees(4, /n4 +learner +in sync +0 +a +10\.0\.0\.4:2379/);
    expect(operator.server(4).output).toMatch(/snapshot/);
    const count = 'ctl --endpoints 10.0.0.4:2379 get key/ --prefix --consistency=s --count-only -w json';
    expect(JSON.parse(await operator.run(2, count))).toMatchObject({ count: KEYS });

    expect(await operator.follow(next())).toMatch(/^Member \w+ promoted/);
    await operator.sees(1, /4 of 4 voters answer/);
    await operator.server(2).end('SIGKILL');
    await operator.sees(4, /3 of 4 voters answer/);
    expect(await operator.run(4, 'ctl put hello again')).toBe('OK\n');

    await operator.follow(next());
    await operator.sees(5, /n5 +\w+ .* 10\.0\.0\.5:2379/);
    expect(await operator.run(5, 'ctl get hello')).toBe('hello\nagain\n');
  });

  it.skipIf(lacks('openssl'))('enables TLS and authentication', async () => {
    const operator = await Operator.of(3);
    const next = read('security.md');
    await operator.follow(next());
    await operator.follow(next());
    expect(await operator.follow(next())).toContain('Authentication Enabled');
    expect(await operator.follow(next())).toBe('OK\napp/greeting\nhello\n');

    const refusal = async (flags: string) => (await operator.attempt(1, `ctl ${flags} put other x`)).stderr;
    expect(await refusal('--cacert ca.crt --user app:$(cat app.password)')).toContain('permission denied');
    expect(await refusal('--cacert ca.crt')).toContain('user name is empty');
    expect(await refusal('--cacert ca.crt --endpoints 10.0.0.3:2379 --user root:$(cat root.password)')).toBe('');
  });

  it('adds, replaces and removes a machine', async () => {
    const operator = await threeVoters(5);
    const next = read('members.md');
    const voters = `ctl member list | awk -F', ' '$6 == "false" { print $3 }' | sort | xargs`;
    await operator.follow(next());
    await operator.follow(next());
    await operator.sees(1, /^n1 n2 n3 n4\n/, voters);

    await operator.server(2).end('SIGKILL');
    await operator.sees(1, /3 of 4 voters answer/);
    await operator.follow(next());
    await operator.follow(next());
    await operator.sees(1, /^n1 n3 n4 n5\n/, voters);

    await operator.follow(next());
    await operator.sees(1, /^n1 n4 n5\n/, voters);
    await operator.sees(3, /^hello\nworld\n/, 'ctl get hello');
    expect(await operator.run(5, 'ctl get hello --consistency=s')).toBe('hello\nworld\n');

    await operator.follow(next());
    expect(await operator.server(4).exited()).toMatchObject({ code: 0 });
    await operator.sees(1, /^n1 n5\n/, voters);
  });

  it.skipIf(lacksReleases())('upgrades from the last release, and rolls back', async () => {
    const former = await releasedServer(releaseOf(4));
    const operator = await Operator.of(3);
    const next = read('upgrade.md');
    const [upgrade, check, goBack] = [next(), next(), next()];
    async function install(n: number, block: string): Promise<void> {
      const asked = await operator.run(n, `npm() { echo "$@"; }\n${block}`);
      if (asked.includes('NEW')) operator.installed.delete(n);
      else operator.installed.set(n, former);
      await operator.server(n).stop();
      await operator.follow(START_VOTERS, [n]);
      await operator.sees(n, /^ok\n/, check.replace('10.0.0.1', `10.0.0.${n}`));
      await operator.run(n, `ctl put count/${operator.server(n).pid} x`);
    }
    for (const n of [1, 2, 3]) operator.installed.set(n, former);
    await operator.follow(START_VOTERS);

    for (const n of [1, 2, 3]) await install(n, upgrade);
    await operator.sees(1, /the cluster has version \d+, not yet \d+/, check);
    for (const n of [3, 1, 2]) await install(n, goBack);
    expect(await operator.follow(check)).not.toContain('not yet');
    expect(JSON.parse(await operator.run(1, 'ctl get count/ --prefix -w json'))).toMatchObject({ count: 6 });
  });

  it('backs up and restores', async () => {
    const operator = await threeVoters();
    const next = read('backup.md');
    await operator.follow(next());
    await operator.run(1, 'ctl put hello later');
    await Promise.all([1, 2, 3].map((n) => operator.server(n).stop()));
    await operator.run(3, 'rm -r n3.understudy');

    await operator.follow(next());
    await operator.follow(next());
    await operator.follow(START_VOTERS);
    await operator.sees(1, /3 of 3 voters answer/);
    expect(await operator.run(3, 'ctl get hello')).toBe('hello\nworld\n');
    expect((await operator.attempt(2, 'ctl get hello --rev 3')).stderr).toContain('has been compacted');
  });

  it('recovers from a lost quorum', async () => {
    const operator = await threeVoters();
    const next = read('troubleshooting.md', 'Lost quorum');
    await Promise.all([2, 3].map((n) => operator.server(n).end('SIGKILL')));
    await operator.run(3, 'rm -r n3.understudy');
    await operator.server(1).stop();

    expect(await operator.follow(next())).toMatch(/index/);
    await operator.follow(next());
    await operator.follow(START_VOTERS, [1]);
    await operator.follow(next());
    await operator.follow(next());
    await operator.sees(1, /3 of 3 voters answer/);
    await operator.server(1).end('SIGKILL');
    await operator.sees(3, /^hello\nworld\n/, 'ctl get hello');
  });

  it('frees space if the quota is full', async () => {
    const operator = await Operator.of(3);
    const next = read('troubleshooting.md', 'Out of space');
    await operator.follow(`export UNDERSTUDY_QUOTA_BACKEND_BYTES=3000000\n${START_VOTERS}`, [1, 2, 3]);
    expect((await operator.attempt(1, putLarge('old/', 5))).stdout).toContain('mvcc: database space exceeded');

    await operator.sees(1, /ALARM NOSPACE/, next());
    await operator.follow(next());
    await operator.run(1, putLarge('new/', 1));
  });

  it('frees space if a disk is full', async () => {
    const operator = await Operator.of(3);
    const next = read('troubleshooting.md', 'Out of space');
    // So large that only the deleted keys make room for it again.
    const start = `export UNDERSTUDY_BALLAST_BYTES=${32 * 2 ** 20}\n${START_VOTERS}`;
    await operator.run(1, 'mkdir n1.understudy; mount -t tmpfs -o size=200m none n1.understudy');
    await operator.follow(start, [1, 2, 3]);
    await operator.run(1, putLarge('old/', 45));
    expect((await operator.attempt(1, 'cat /dev/zero > n1.understudy/other-files')).stderr).toContain('No space');
    for (let i = 0; operator.server(1).running && i < 30; i++) await operator.attempt(1, putLarge(`old/${i}-`, 1));
    expect(operator.server(1).running).toBe(false);
    expect(await operator.server(1).exited()).toMatchObject({ code: 1 });
    expect(operator.server(1).output).toMatch(/the disk of \S+ is full/);
    await operator.follow(start, [1]);

    await operator.sees(1, /DISK NOSPACE/, next());
    await operator.follow(next());
    await operator.sees(1, /^OK\n/, 'ctl put hello world');
  });
});
