/** The comparison of keys beside members of the last release, which answer it and never repair themselves. */
import { Client } from '@understudy/client';
import { LAST_RELEASE, lacksReleases, releasedServer, SERVER_BIN, TestCluster, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { base64, jsonCall } from '../json-call.js';
import { tamper } from './tamper.js';

it.skipIf(lacksReleases())('members of the last release outvote one of this', { timeout: 900_000 }, async () => {
  const script = await releasedServer(LAST_RELEASE);
  const cluster = await TestCluster.prepare();
  onTestFinished(() => cluster.stop());
  const upgraded = cluster.member('n1');
  for (const { process } of cluster.members) {
    process.useScript(script);
    process.start();
  }
  await cluster.leader();
  await using client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
  await client.put('key', 'value');
  await upgraded.process.stop();
  upgraded.process.useScript(SERVER_BIN);
  upgraded.process.start(['--hash-check-interval=100ms']);
  const comparisons = async (result: string): Promise<number> => {
    const metrics = await (await fetch(`${upgraded.clientUrl}/metrics`)).text();
    return Number(new RegExp(`comparisons_total{result="${result}"} (\\d+)`).exec(metrics)?.[1]);
  };
  await waitUntil('ten comparisons between writes and compactions', async () => {
    const { header } = await client.put('busy', 'yes');
    await jsonCall(upgraded.clientUrl, '/v3/kv/compaction', { revision: header?.revision });
    return (await comparisons('equal')) >= 10;
  });
  expect(await comparisons('different')).toBe(0);

  await upgraded.process.stop();
  await tamper(upgraded);
  await using writer = new Client({ endpoints: [cluster.member('n2').clientUrl] }, { timeoutMs: 20_000 });
  upgraded.process.start(['--hash-check-interval=100ms']);
  await waitUntil('it is repaired', async () => {
    // The last release does not report its position, so its members must reach the revision that is compared.
    await writer.put('next', 'yes');
    const { status, body } = await jsonCall(upgraded.clientUrl, '/v3/kv/range', { key: base64('tampered') });
    return status === 200 && !('kvs' in body);
  });
});
