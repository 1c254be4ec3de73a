import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { inspectSurvivor, recoverSurvivor } from '@understudy/data-dir';
import { RaftNodeError } from '@understudy/raft-node';
import { waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import { reportEnd } from '../../src/report-end.js';
import { Replicas } from '../kubernetes/replica-set.js';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';

async function post({ clientUrl }: Pick<Machine, 'clientUrl'>, path: string, body: object = {}): Promise<string> {
  return (await fetch(`${clientUrl}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) })).text();
}

it('the last voter reports that it could not leave, and data that was set aside replaces it', async () => {
  const machines = await Machines.open();
  onTestFinished(() => machines.end());
  const flags = [`--policy=${QUICK_POLICY}`, '--standby-mode=forward'];
  const first = await machines.start('first', ...flags, '--leave-on-stop');
  await first.server.joined;
  const [key, value] = [btoa('key'), btoa('value')];
  await post(first, 'kv/put', { key, value });
  const last = await machines.start('last', ...flags, '--leave-on-stop', `--join=${first.peerUrl}`);
  await last.server.joined;
  const ends = Promise.all([first.server.ended, last.server.ended]);
  await first.stop();
  await last.wipe();
  const logger = { info: vi.fn(), fatal: vi.fn() };
  expect((await ends).map((end) => reportEnd(end, 'DIR', logger))).toEqual([0, 1]);
  expect(logger.fatal.mock.calls).toEqual([[expect.stringMatching(/Keep DIR.*Cause: last .* is the only voter/)]]);

  await first.start(...flags);
  await first.logs(/waits for the unreachable voter last/);
  expect(await post(first, 'kv/range', { key })).toContain('waits for the unreachable voter last');
  const archive = join(first.dataDir, (await readdir(first.dataDir)).find((name) => name.startsWith('removed-')) ?? '');
  await expect(recoverSurvivor(archive)).rejects.toThrow('is in use');
  await first.stop();
  await expect(inspectSurvivor(first.dataDir)).rejects.toThrow(archive);
  await recoverSurvivor(archive);
  await expect(recoverSurvivor(archive)).rejects.toThrow('has the data of a later member');
  expect(await inspectSurvivor(archive)).toMatchObject({ revision: 2 });

  await first.start(...flags);
  await first.server.joined;
  expect(await post(first, 'kv/range', { key })).toContain(value);
  await waitUntil('its peer URL is published', async () =>
    (await post(first, 'cluster/member/list')).includes(first.peerUrl),
  );
}, 90_000);

it('the only voter of two replicas delays its restart until the other one is eligible to vote', async () => {
  const replicas = await Replicas.found(2, { policy: { stabilizationTimeMs: 500, standbySyncIntervalMs: 500 } });
  onTestFinished(() => replicas.end());
  await post({ clientUrl: replicas.clientUrls[0] ?? '' }, 'kv/put', {
    key: btoa('key'),
    value: btoa('x'.repeat(900_000)),
  });
  replicas.wanted = 2;
  await (await replicas.start(1, { quotaBackendBytes: 1_000_000 })).joined;
  const ended = replicas.servers.get(0)?.ended;
  void replicas.stop(0);
  await waitUntil('it finds no successor', () => replicas.log.some((line) => /only voter.*1 not eligible/.test(line)));
  await replicas.stop(1);
  await replicas.start(1);
  expect(await ended).toMatchObject({ hasLeft: true });
}, 90_000);

it('a voter among too many that lost entries exits with a remedy and no stack', () => {
  const logger = { info: vi.fn(), fatal: vi.fn() };
  const error = new RaftNodeError('failed', 'recovering', { cause: new RaftNodeError('majority-recovering', '') });
  expect(reportEnd({ kind: 'failed', error }, 'DIR', logger)).toBe(1);
  expect(logger.fatal.mock.calls).toEqual([[expect.stringContaining('ctl recover')]]);
});
