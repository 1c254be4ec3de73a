import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemDisk } from '@understudy/store';
import { seededRandom } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Answers } from '../../src/bootstrap/decision.js';
import { type Caller, CallListener, callerIn, callHeaders } from '../../src/bootstrap/list-calls.js';
import { guardList, type ListGuard } from '../../src/bootstrap/list-guard.js';
import { refuseNestedData } from '../../src/bootstrap/nested-data.js';
import type { ClusterDirConfig } from '../../src/config/cluster-dir-options.js';
import type { MembersListener } from '../../src/peers/peer-routes.js';

const N4: Caller = { name: 'n4', peerUrl: 'https://n4.test:2380', clusterId: '00000000000000aa' };
const NO_CLUSTER: Answers = { machines: [], reports: [] };

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'list-guard-'));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(root, { recursive: true });
});

function writeFile(path: string, text = ''): void {
  mkdirSync(join(root, path, '..'), { recursive: true });
  writeFileSync(join(root, path), text);
}

describe('an empty machine with a cluster folder', () => {
  let guard: ListGuard;
  let onRequest: MembersListener;
  let askedUrls: readonly string[];

  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['performance'] });
    writeFile('understudy.yaml', 'machines: [n1.test, n2.test]');
    const clusterDir = { file: join(root, 'understudy.yaml') } as ClusterDirConfig;
    const port = {
      onMembersRequest(listener: MembersListener): void {
        onRequest = listener;
      },
    };
    guard = guardList({ clusterDir, dataDir: join(root, 'data') }, port, systemDisk) as ListGuard;
    askedUrls = [];
  });

  const call = (): unknown => onRequest(undefined, callHeaders(N4));

  /** Probes every 500 ms. Resolves with the last objection. */
  async function objectionAfter(ms: number): Promise<Answers['objection']> {
    const askOthers = async (urls: readonly string[]): Promise<Answers> => {
      askedUrls = urls;
      return NO_CLUSTER;
    };
    for (let leftMs = ms; ; leftMs -= 500) {
      const { objection } = await guard.probe(async () => NO_CLUSTER, askOthers);
      if (leftMs <= 0) return objection;
      vi.advanceTimersByTime(500);
    }
  }

  it('agrees to a bootstrap after 3.5 seconds, although other empty machines probe it', async () => {
    onRequest('https://n2.test:2380', {});
    expect(await objectionAfter(3000)).toMatchObject({ reason: expect.stringContaining('for 3.5 s') });
    expect(await objectionAfter(500)).toBeUndefined();
  });

  it('names a caller and both ways out, asks nobody else, and agrees 15 seconds after the last call', async () => {
    await objectionAfter(5000);
    call();
    expect(await objectionAfter(14_500)).toMatchObject({
      reason: expect.stringMatching(/^n4 at https:..n4.test:2380 .* 0+aa.*correct "machines" in .*stop that cluster/),
      needsOperator: true,
    });
    expect(askedUrls).toEqual([]);
    expect(await objectionAfter(500)).toBeUndefined();
  });

  it('does not count the time in which it was paused', async () => {
    await objectionAfter(0);
    vi.advanceTimersByTime(60_000);
    expect(await objectionAfter(2000)).toBeDefined();
  });

  it('probes a corrected list, and never bootstraps with the old one when the calls end', async () => {
    call();
    await objectionAfter(0);
    writeFile('understudy.yaml', 'machines: ["N4.test", "fd00::5"]');
    expect(await objectionAfter(20_000)).toMatchObject({ reason: expect.stringContaining('has changed') });
    expect(askedUrls).toEqual(['https://n4.test:2380', 'https://[fd00::5]:2380']);
  });

  it.each(['', 'machines: [n4.te', 'machines: [https://n4.test]', 'machines: [n2.test, n1.test] # the same'])(
    'keeps its list if the file becomes %j',
    async (text) => {
      call();
      writeFile('understudy.yaml', text);
      expect(await objectionAfter(15_000)).toBeUndefined();
      expect(askedUrls).toEqual([]);
    },
  );

  it('fails if data is moved into its directory while it waits', async () => {
    await objectionAfter(1000);
    writeFile('data/n1.understudy/member/wal/identity');
    await expect(objectionAfter(0)).rejects.toThrow('contains the data directory');
  });
});

describe('the calls', () => {
  it('never let a machine agree while they continue, whatever its pauses and whichever single calls are lost', () => {
    const random = seededRandom();
    for (let run = 0; run < 40; run++) {
      const listener = new CallListener();
      let [nowMs, callAtMs] = [0, 1000 * random()];
      for (let probe = 0; probe < 200; probe++) {
        const isPaused = probe % 20 === run % 20;
        nowMs += isPaused ? 120_000 * random() : 200 + 100 * random();
        for (; callAtMs <= nowMs; callAtMs += random() < 0.3 ? 2000 : 1000) if (!isPaused) listener.hear(N4, callAtMs);
        expect(listener.hasWaitedEnough(nowMs)).toBe(false);
      }
    }
  });

  it('carry any name, but no control character into a log', () => {
    const name = 'wäre & "n4"';
    expect(callerIn(callHeaders({ ...N4, name }))).toEqual({ ...N4, name });
    expect(callerIn(callHeaders({ ...N4, name: 'a\n\u001b[2J' }))?.name).toBe('a??[2J');
  });
});

describe('a first start', () => {
  it.each([
    ['old/member/wal/identity', ''],
    ['old/removed-000001-00000000000000aa/wal/identity', ''],
    ['old/standby.json', JSON.stringify({ version: 1, registration: N4.clusterId, cluster: {} })],
  ])('is refused beside %s', async (path, text) => {
    writeFile(path, text);
    await expect(refuseNestedData(root)).rejects.toThrow(`contains the data directory ${join(root, 'old')}.`);
  });

  it('is not refused for what volumes, operators and failed starts leave there', async () => {
    const entries = ['lost+found/#12', 'notes.txt', '.snapshot/daily/member/wal/identity', 'cluster/understudy.yaml'];
    for (const path of [...entries, 'n1.understudy/cluster-dir-token', 'member/state/LOCK']) writeFile(path);
    await expect(refuseNestedData(root)).resolves.toBeUndefined();
    await expect(refuseNestedData(join(root, 'missing'))).resolves.toBeUndefined();
  });

  it('is the only one that is checked', async () => {
    for (const path of ['member/wal/identity', 'old/member/wal/identity']) writeFile(path);
    await expect(refuseNestedData(root)).resolves.toBeUndefined();
  });
});
