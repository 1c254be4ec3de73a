import { Client } from '@understudy/client';
import { waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { MemberContext } from '../src/modes/features.js';
import { startLoneServer } from './lone-server.js';

const extra = vi.hoisted(() => ({ install: (_context: MemberContext): void => undefined }));

vi.mock(import('../src/modes/features.js'), async (original) => {
  const reversed = Object.entries((await original()).FEATURES).reverse();
  return { FEATURES: { ...Object.fromEntries(reversed), extra: (context) => extra.install(context) } };
});

it('features that use each other work in the opposite order, and their tasks stop with the member', async () => {
  const [work, stop] = [vi.fn(), vi.fn()];
  extra.install = ({ tasks }) => {
    tasks.every(10, work);
    tasks.add({ stop });
  };
  const lone = await startLoneServer();
  const client = new Client({ endpoints: [lone.clientUrl] });
  onTestFinished(() => client.close().then(lone.end));
  const post = (path: string, body: object) =>
    fetch(`${lone.clientUrl}${path}`, { method: 'POST', body: JSON.stringify(body) });

  expect((await post('/v3/lock/lock', { name: 'YQ==' })).status).toBe(200);
  expect((await client.range({ prefix: 'a/' })).count).toBe(1);
  await waitUntil('the task has run', () => work.mock.calls.length > 0);
  expect(stop).not.toHaveBeenCalled();
  await lone.server.stop();
  expect(stop).toHaveBeenCalledOnce();
});

it('a feature that fails to install leaves no task running', async () => {
  const stop = vi.fn();
  extra.install = ({ tasks }) => {
    tasks.add({ stop });
    throw new Error('cannot install');
  };
  await expect(startLoneServer()).rejects.toThrow('cannot install');
  expect(stop).toHaveBeenCalledOnce();
});
