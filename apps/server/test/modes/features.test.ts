import { Client } from '@understudy/client';
import { waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FEATURES, type MemberContext } from '../../src/modes/features.js';
import { startLoneServer } from '../lone-server.js';

/** For this test, members install their features in the opposite order, and then `extra`. */
function reverseFeatures(extra: (context: MemberContext) => void): void {
  const replace = (features: typeof FEATURES): void => {
    for (const name of Object.keys(FEATURES)) Reflect.deleteProperty(FEATURES, name);
    Object.assign(FEATURES, features);
  };
  const usual = { ...FEATURES };
  replace({ ...Object.fromEntries(Object.entries(usual).reverse()), extra });
  onTestFinished(() => replace(usual));
}

it('features that use each other work in the opposite order, and their tasks stop with the member', async () => {
  const [work, stop] = [vi.fn(), vi.fn()];
  reverseFeatures(({ tasks }) => {
    tasks.every(10, work);
    tasks.add({ stop });
  });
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
  reverseFeatures(({ tasks }) => {
    tasks.add({ stop });
    throw new Error('cannot install');
  });
  await expect(startLoneServer()).rejects.toThrow('cannot install');
  expect(stop).toHaveBeenCalledOnce();
});
