// What the server advises an app, which has neither its flags nor `ctl`.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { freePorts, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { type Cluster, join } from '../../src/index.js';
import { recordingLogger } from './observations.js';

const FLAG_OR_CTL = /\s--[a-z]|ctl\b/;

function scratch(): string {
  const folder = mkdtempSync(`${tmpdir()}/understudy-advice-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it('data that cannot be used is reported as a fault of dir', async () => {
  const dir = scratch();
  mkdirSync(`${dir}/member/snap`, { recursive: true });
  writeFileSync(`${dir}/member/snap/db`, '');
  await expect(join({ peers: 'alone', dir })).rejects.toThrow(/^dir: .* of an etcd, which has other files\. Keep/);
});

it('a standby without voters says what to do', { tags: ['slow'] }, async () => {
  const [folder, ports, lines] = [scratch(), await freePorts(4), [] as string[]];
  const peers = ports.map((port) => `127.0.0.1:${port}`);
  const shared = { peers, secret: 'the secret of this test', logger: recordingLogger(lines), timeoutMs: 1000 };
  const copies = await Promise.all(ports.map((port) => join({ ...shared, port, dir: `${folder}/${port}` })));
  onTestFinished(async () => void (await Promise.all(copies.map((copy) => copy.leave()))));
  await Promise.all(copies.map((copy) => copy.whenReady()));
  const standby = copies.find((copy) => copy.status().role === 'standby') as Cluster;
  await Promise.all(copies.filter((copy) => copy !== standby).map((copy) => copy.leave()));
  await waitUntil('it advises', () => lines.some((line) => line.includes('start those copies')));
  const failure = await standby.lock('a', () => 'held').catch(String);
  expect([...lines, standby.status().reason, failure].join('\n')).not.toMatch(FLAG_OR_CTL);
});
