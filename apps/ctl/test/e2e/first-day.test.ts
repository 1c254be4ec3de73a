// What a newcomer types, against a real server.
import { execFileSync } from 'node:child_process';
import { freePorts, TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Captured, type CaptureOptions, capture } from '../capture.js';

let cluster: TestCluster;

const run = (words: string, options?: CaptureOptions): Promise<Captured> =>
  capture(['--endpoints', cluster.member('n1').clientUrl, ...words.split(' ')], options);

beforeAll(async () => {
  const flags = ['--auto-compaction-retention=2h', '--quota-backend-bytes=1GB', '--auth-token=simple,hidden'];
  cluster = await TestCluster.start({ voters: 1, flags });
}, 180_000);

afterAll(() => cluster?.stop());

it('https to a plain member names the right scheme', async () => {
  const endpoint = cluster.member('n1').clientUrl.replace('http:', 'https:');
  const { stderr } = await capture(['--endpoints', endpoint, '--command-timeout=2s', 'get', 'a']);
  expect(stderr).toContain('does not serve TLS; write it with http://');
});

it.each(['get a', 'status', 'lease grant 5'])('"%s" without a server names --endpoints', async (words) => {
  const endpoint = `http://127.0.0.1:${await freePorts(1)}`;
  const { stderr } = await capture(['--endpoints', endpoint, '--command-timeout=300ms', ...words.split(' ')]);
  expect(stderr).toContain(`--endpoints (now ${endpoint})`);
});

it('--count-only prints the count, also 0, and also in a transaction', async () => {
  await run('put counted 1');
  expect((await run('get count --prefix --count-only')).stdout).toBe('1\n');
  expect((await run('get none --count-only')).stdout).toBe('0\n');
  const stdin = 'mod("counted") = "0"\n\nget counted\n\nget counted --count-only\n';
  expect((await run('txn', { stdin })).stdout).toBe('FAILURE\n\n1\n');
});

it('durations and sizes take units', async () => {
  expect((await run('lease grant 1d --command-timeout=0.01d')).stdout).toContain('TTL(86400s)');
  expect(await run('put a --max-request-bytes=1KiB', { stdin: 'x'.repeat(1010) })).toMatchObject({ code: 0 });
  expect(await run('put a --max-request-bytes=1kB', { stdin: 'x'.repeat(1010) })).toMatchObject({ code: 3 });
});

it.each(['snapshot save ~/a', 'snapshot restore a --data-dir=~/a', 'recover $HOME/a', 'get a --cacert=~/a'])(
  '"%s" is refused for its path',
  async (words) => {
    expect(await run(words)).toMatchObject({ code: 128, stderr: expect.stringContaining('is not expanded') });
  },
);

it('a key may look like such a path', async () => {
  expect(await run('put ~/a $HOME')).toMatchObject({ code: 0 });
});

it.each(['add n2 --reader', 'replace n1 n3'])('"member %s" prints the shared flags, and no secret', async (words) => {
  const { stdout, stderr } = await run(`member ${words} --peer-urls=http://127.0.0.1:${await freePorts(1)}`);
  const lines = stdout.match(/^UNDERSTUDY_.*/gm) ?? [];
  const script = [...lines, 'echo $UNDERSTUDY_AUTO_COMPACTION_RETENTION $UNDERSTUDY_QUOTA_BACKEND_BYTES'].join('\n');
  expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe('2h 1000000000\n');
  expect(stderr).toContain("the leader's --auth-token");
  expect(stdout + stderr).not.toContain('hidden');
});
