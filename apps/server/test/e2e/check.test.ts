/** `understudy check`, as a real process. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';

const SERVER = fileURLToPath(new URL('../../bin/understudy.js', import.meta.url));
const CTL = fileURLToPath(new URL('../../../ctl/bin/understudyctl.js', import.meta.url));
const root = mkdtempSync(join(tmpdir(), 'check-'));
beforeAll(() => void spawnSync(process.execPath, [CTL, 'init', join(root, 'cluster'), '--machines', '127.0.0.1']));
afterAll(() => rmSync(root, { recursive: true }));

function check(settings: string, env: Record<string, string> = {}) {
  const cwd = mkdtempSync(join(root, 'machine-'));
  cpSync(join(root, 'cluster'), join(cwd, 'cluster'), { recursive: true });
  appendFileSync(join(cwd, 'cluster/understudy.yaml'), `${settings}\n`);
  const { status, stderr } = spawnSync(process.execPath, [SERVER, 'check', '--cluster-dir=cluster'], { cwd, env });
  return { status, stderr: String(stderr), files: readdirSync(cwd) };
}

it('passes while its port is in use, and creates neither data nor a log', async () => {
  const running = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void running.close());
  await once(running, 'listening');
  const url = `https://127.0.0.1:${(running.address() as AddressInfo).port}`;
  const settings = `listen-client-urls: ${url}\nlog-outputs: server.log`;
  expect(check(settings)).toEqual({ status: 0, stderr: '', files: ['cluster'] });
});

it('passes on a machine that the folder does not list', () => {
  expect(check('', { UNDERSTUDY_MACHINES: '192.0.2.1,192.0.2.2,192.0.2.3' })).toMatchObject({ status: 0, stderr: '' });
});

it.for([
  ['quota-backend-byte: 1', /unknown flag "quota-backend-byte"\n$/],
  ['cert-file: ca.crt\nkey-file: root.password', /no private key/],
  ['auth-token: jwt,sign-method=RS256,priv-key=ca.crt', /--auth-token/],
  ['log-outputs: missing/server.log', /--log-outputs/],
] as const)('fails with 78 for %j', ([settings, cause]) => {
  expect(check(settings)).toMatchObject({ status: 78, stderr: expect.stringMatching(cause) });
});

it('reads the variables too', () => {
  expect(check('', { UNDERSTUDY_LOG_LEVEL: 'loud' })).toMatchObject({
    status: 78,
    stderr: expect.stringContaining('--log-level'),
  });
});
