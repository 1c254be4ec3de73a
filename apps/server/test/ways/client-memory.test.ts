/** The memory budget for clients, as the metrics show it. `rpc-server` tests what happens when it is used up. */
import { waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { describeApis } from './describe-ways.js';

describeApis([], (api, way) => {
  it('a watch counts in the memory budget until it ends', async () => {
    const used = (): Promise<number> => way.metric('understudy_client_memory_bytes');
    const keyBytes = 500_000;
    const key = Buffer.alloc(keyBytes, 'k').toString('base64');
    const watch = api.open('watch', { create_request: { key } });
    expect(await watch.next()).toMatchObject({ created: true });
    expect(await used()).toBeGreaterThan(keyBytes);
    watch.cancel();
    await waitUntil('the memory has returned', async () => (await used()) < keyBytes);
  });
});
