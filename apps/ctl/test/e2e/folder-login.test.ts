// Which server a cluster folder chooses, and which servers get its password. The server here belongs to no folder, but
// accepts that password, so a command succeeds exactly if the password was sent.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, TestCluster, type TestMember } from '@understudy/testbed';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { capture } from '../capture.js';

const directory = mkdtempSync(join(tmpdir(), 'folder-login-'));
const folder = join(directory, 'cluster');
let cluster: TestCluster;
let plain: string;
let secure: string;
let cacert: string;

const ctl = (words: readonly string[], env = {}) => capture([`--cluster-dir=${folder}`, ...words], { env });

beforeAll(async () => {
  await capture(['init', folder, '--machines=127.0.0.1']);
  cluster = await TestCluster.prepare({ voters: 1 });
  const member = cluster.members[0] as TestMember;
  plain = member.clientUrl;
  secure = `https://127.0.0.1:${(await freePorts(1)).join()}`;
  cacert = `--cacert=${join(member.dataDir, 'fixtures', 'client', 'cert.pem')}`;
  member.process.start([
    '--auto-tls',
    `--listen-client-urls=${plain},${secure}`,
    `--advertise-client-urls=${plain},${secure}`,
    `--initial-root-password-file=${join(folder, 'root.password')}`,
  ]);
  await member.process.answers(`${plain}/readyz`);
}, 60_000);

afterAll(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true });
});

it("sends the folder's password only if every server is verified", async () => {
  for (const flags of [
    [`--endpoints=${plain}`],
    [`--endpoints=${secure},${plain}`, cacert],
    [`--endpoints=${secure}`, '--insecure-skip-tls-verify'],
  ]) {
    expect((await ctl([...flags, 'get', 'k'])).stderr).toContain('goes only to a verified server');
  }
  expect(await ctl([`--endpoints=${secure}`, cacert, 'get', 'k'])).toMatchObject({ code: 0 });
  const user = `--user=root:${readFileSync(join(folder, 'root.password'), 'utf8').trim()}`;
  expect(await ctl([`--endpoints=${plain}`, user, 'get', 'k'])).toMatchObject({ code: 0 });
});

it('does not follow the member list to a URL without TLS', async () => {
  const { code, stdout, stderr } = await ctl([`--endpoints=${secure}`, cacert, 'endpoint', 'status', '--cluster']);
  expect(stdout).toContain(secure);
  expect(stdout).not.toContain(plain);
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(`Skipped ${plain}`) });
});

it.for(['ENDPOINTS', 'USER', 'CERT', 'DISCOVERY_SRV'])(
  'refuses to choose between the folder and ETCDCTL_%s',
  async (name) => {
    const endpoints = name === 'ENDPOINTS' ? [] : [`--endpoints=${secure}`];
    const { code, stderr } = await ctl([...endpoints, cacert, 'put', name, 'v'], { [`ETCDCTL_${name}`]: plain });
    expect({ code, stderr }).toEqual({ code: 128, stderr: expect.stringContaining(`"unset ETCDCTL_${name}"`) });
    expect(await ctl([`--endpoints=${secure}`, cacert, 'get', name])).toMatchObject({ code: 0, stdout: '' });
  },
);

it("accepts etcdctl's variables if they are overridden, empty, or not about the connection", async () => {
  const env = { ETCDCTL_ENDPOINTS: plain, ETCDCTL_CACERT: '/none', ETCDCTL_USER: '', ETCDCTL_WRITE_OUT: 'json' };
  expect(await ctl([cacert, 'get', 'k'], { ...env, UNDERSTUDYCTL_ENDPOINTS: secure })).toEqual({
    code: 0,
    stdout: expect.stringContaining('"header"'),
    stderr: '',
  });
});
