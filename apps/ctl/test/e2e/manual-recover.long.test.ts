// Runs the commands of the manual's pages on upgrades and recovery, on machines with a network of their own.
import { lacksReleases, releasedServer, releaseOf } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { describeManual, Operator, read, START_VOTERS, threeVoters } from './manual.js';

/** Up to `count` values of 1 MB that do not compress. Ends with the first put that fails. */
const putLarge = (prefix: string, count: number): string => `
  for i in $(seq ${count}); do
    printf '{"key": "%s", "value": "%s"}' $(printf ${prefix}$i | base64) $(head -c 1000000 /dev/urandom | base64 -w 0) |
      curl -s --fail-with-body -d @- http://127.0.0.1:2379/v3/kv/put
  done`;

describeManual('upgrades and recovery', () => {
  it.skipIf(lacksReleases())('upgrades from the last release, and rolls back', async () => {
    const former = await releasedServer(releaseOf(4));
    const operator = await Operator.of(3);
    const next = read('upgrade.md');
    const [upgrade, check, goBack] = [next().commands, next().commands, next().commands];
    async function install(n: number, block: string): Promise<void> {
      const asked = await operator.run(n, `npm() { echo "$@"; }\n${block}`);
      if (asked.includes('NEW')) operator.installed.delete(n);
      else operator.installed.set(n, former);
      await operator.server(n).stop();
      await operator.follow(START_VOTERS, { on: [n] });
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
    await operator.follow(START_VOTERS, { on: [1] });
    await operator.follow(next());
    await operator.follow(next());
    await operator.sees(1, /3 of 3 voters answer/);
    await operator.server(1).end('SIGKILL');
    await operator.sees(3, /^hello\nworld\n/, 'ctl get hello');
  });

  it('frees space if the quota is full', async () => {
    const operator = await Operator.of(3);
    const next = read('troubleshooting.md', 'Out of space');
    await operator.follow(`export UNDERSTUDY_QUOTA_BACKEND_BYTES=3000000\n${START_VOTERS}`, { on: [1, 2, 3] });
    expect((await operator.attempt(1, putLarge('old/', 5))).stdout).toContain('mvcc: database space exceeded');

    await operator.sees(1, /ALARM NOSPACE/, next().commands);
    await operator.follow(next());
    await operator.run(1, putLarge('new/', 1));
  });

  it('frees space if a disk is full', async () => {
    const operator = await Operator.of(3);
    const next = read('troubleshooting.md', 'Out of space');
    // So large that only the deleted keys make room for it again.
    const start = `export UNDERSTUDY_BALLAST_BYTES=${32 * 2 ** 20}\n${START_VOTERS}`;
    await operator.run(1, 'mkdir n1.understudy; mount -t tmpfs -o size=200m none n1.understudy');
    await operator.follow(start, { on: [1, 2, 3] });
    await operator.run(1, putLarge('old/', 45));
    expect((await operator.attempt(1, 'cat /dev/zero > n1.understudy/other-files')).stderr).toContain('No space');
    for (let i = 0; operator.server(1).running && i < 30; i++) await operator.attempt(1, putLarge(`old/${i}-`, 1));
    expect(operator.server(1).running).toBe(false);
    expect(await operator.server(1).exited()).toMatchObject({ code: 1 });
    expect(operator.server(1).output).toMatch(/the disk of \S+ is full/);
    await operator.follow(start, { on: [1] });

    await operator.sees(1, /DISK NOSPACE/, next().commands);
    await operator.follow(next());
    await operator.sees(1, /^OK\n/, 'ctl put hello world');
  });
});
