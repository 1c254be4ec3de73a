// A mirror from a cluster of ours to a real etcd.
import { expectEventually, lacks, TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Client, Mirror, op } from '../../src/index.js';

const START_MS = 180_000;

describe.skipIf(lacks('etcd'))('a mirror to an etcd', { timeout: START_MS }, () => {
  let ours: TestCluster;
  let etcd: TestCluster;
  let source: Client;
  let destination: Client;

  beforeAll(async () => {
    [ours, etcd] = await Promise.all([
      TestCluster.start({ voters: 1 }),
      TestCluster.start({ kind: 'etcd', voters: 1, flags: ['--log-level=error'] }),
    ]);
    source = new Client({ endpoints: ours.endpoints }, { timeoutMs: 20_000 });
    destination = new Client({ endpoints: etcd.endpoints }, { timeoutMs: 20_000 });
  }, START_MS);
  afterAll(async () => {
    await Promise.all([source?.close(), destination?.close()]);
    await Promise.all([ours?.stop(), etcd?.stop()]);
  });

  async function mirrored(afterRevision: number | undefined, work: (made: Mirror) => Promise<number>): Promise<Mirror> {
    const abort = new AbortController();
    const prefixes = { prefix: 'from/', destinationPrefix: 'to/' };
    const made = new Mirror(source, destination, { ...prefixes, pageKeys: 7, afterRevision, signal: abort.signal });
    const running = made.run();
    running.catch(() => {});
    await waitUntil('the copy is made', () => made.revision > 0, START_MS);
    const revision = await work(made);
    await expectEventually(`revision ${revision} is mirrored`, () => made.revision >= revision, START_MS);
    abort.abort();
    await running;
    return made;
  }

  it('copies, follows and continues, through a restart of the etcd, and leaves an exact copy', async () => {
    for (let n = 0; n < 20; n++) await source.put(`from/${n}`, `${n}`);
    await source.put('from/bytes', Uint8Array.of(0, 255, 128));
    const first = await mirrored(undefined, async () => {
      const { header } = await source.txn({ success: [op.put('from/0', 'new'), op.delete('from/1')] });
      return header.revision;
    });
    expect(await first.check()).toMatchObject({ keys: 20, differences: 0 });
    const { header } = await source.put('from/2', 'meanwhile');
    const [member] = etcd.members;
    await member?.process.end('SIGKILL');
    member?.process.start();
    const second = await mirrored(first.revision, async () => header.revision);
    expect(await second.check()).toMatchObject({ keys: 20, differences: 0, revision: header.revision });
    const found = await destination.range({ prefix: 'to/' });
    expect(found.kvs.map((kv) => kv.keyText())).not.toContain('to/1');
    expect(found.kvs.find((kv) => kv.keyText() === 'to/bytes')?.value).toEqual(Uint8Array.of(0, 255, 128));
    await destination.txn({ success: [op.put('to/0', 'changed by somebody')] });
    expect(await second.check()).toMatchObject({ differences: 1, examples: [{ kind: 'other-value' }] });
  });

  it('writes no more at once than a server accepts', async () => {
    const value = 'v'.repeat(100_000);
    // Some 2.5 MB: beyond what either of them takes in one request.
    for (let n = 0; n < 25; n++) await source.put(`from/large/${n}`, value);
    const made = await mirrored(undefined, async () => {
      await Promise.all(Array.from({ length: 25 }, (_, n) => source.put(`from/large/${n}`, `w${value}`)));
      return (await source.put('from/end', '')).header.revision;
    });
    expect(await made.check()).toMatchObject({ differences: 0 });
  });
});
