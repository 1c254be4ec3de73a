import { ReplicatedState } from '@understudy/state-machine';
import { expect, it, onTestFinished, vi } from 'vitest';
import { base64, jsonCall } from '../json-call.js';
import { startLoneServer } from '../lone-server.js';

it('a member that is asked to stop accepts writes while it saves its index', async () => {
  const lone = await startLoneServer();
  const statuses: number[] = [];
  const saveIndex = vi.spyOn(ReplicatedState.prototype, 'saveIndex').mockImplementation(async () => {
    statuses.push((await jsonCall(lone.clientUrl, '/v3/kv/put', { key: base64('key') })).status);
  });
  onTestFinished(() => saveIndex.mockRestore());
  await lone.end();
  expect(statuses).toEqual([200]);
});
