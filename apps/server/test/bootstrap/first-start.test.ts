import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemDisk } from '@understudy/store';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { BackupFinding } from '../../src/bootstrap/consent.js';
import type { Answers } from '../../src/bootstrap/decision.js';
import { FirstStart } from '../../src/bootstrap/first-start.js';
import { type Caller, decodeCaller, encodeCaller } from '../../src/bootstrap/list-calls.js';
import { refuseNestedData } from '../../src/bootstrap/nested-data.js';
import type { RestoreSource } from '../../src/config/backup-config.js';

const N4: Caller = { name: 'n4', peerUrl: 'https://n4.test:2380', clusterId: '00000000000000aa', isStandby: false };
const STANDBY: Caller = { ...N4, name: 'n5', isStandby: true };
const FOUND: BackupFinding = { kind: 'found', url: 's3://prod' };
const NO_CLUSTER: Answers = { machines: [], reports: [] };

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'first-start-'));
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
  let machine: FirstStart;
  let backups: BackupFinding | Promise<BackupFinding>;
  let askedUrls: readonly string[];

  function restart(restore?: RestoreSource['restore'], isBootstrapAsked = false): void {
    machine = new FirstStart(
      { disk: systemDisk, findBackups: async () => backups },
      {
        dataDir: join(root, 'data'),
        restoreSource: restore ? { url: 's3://prod', keys: [], restore } : null,
        clusterDir: { file: join(root, 'understudy.yaml'), isBootstrapAsked },
      },
    );
  }

  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['performance'] });
    writeFile('understudy.yaml', 'machines: [n1.test, n2.test]');
    writeFile('data/cluster-dir-token');
    backups = { kind: 'none' };
    askedUrls = [];
    restart();
  });

  /** Probes every 500 ms, while `request` is repeated. Resolves with the last consent or objection. */
  async function after(ms: number, request?: 'new' | 'start-over'): Promise<string | undefined> {
    const askOthers = async (urls: readonly string[]): Promise<Answers> => {
      askedUrls = urls;
      return NO_CLUSTER;
    };
    for (let leftMs = ms; ; leftMs -= 500) {
      if (request) machine.ask(request);
      const { consent, objection } = await machine.probe(async () => NO_CLUSTER, askOthers);
      if (leftMs <= 0) return objection?.reason ?? consent;
      vi.advanceTimersByTime(500);
    }
  }

  it.each([undefined, 'if-any'] as const)(
    'waits for the command however long, with backup-restore %s',
    async (when) => {
      restart(when);
      expect(await after(120_000)).toContain(`run "ctl --cluster-dir ${root} bootstrap" once`);
      expect(await after(3000, 'new')).toContain('looking for signs');
      expect(await after(500, 'new')).toBe('start-empty');
    },
  );

  it('forgets a request that is not repeated, and at a restart', async () => {
    expect(await after(3500, 'new')).toBe('start-empty');
    expect(await after(5000)).toContain('this machine is empty');
    expect(await after(0, 'start-over')).toBe('start-empty');
    restart();
    expect(await after(4000)).toContain('this machine is empty');
  });

  it('takes --bootstrap-expect for a request, which a call still refuses', async () => {
    restart(undefined, true);
    expect(await after(3500)).toBe('start-empty');
    machine.hear(N4);
    expect(await after(0)).toContain('has called');
  });

  it('does not count the time in which it was paused', async () => {
    await after(0, 'new');
    vi.advanceTimersByTime(4500);
    expect(await after(2000, 'new')).toContain('looking for signs');
  });

  it('does not agree in a probe during which it was called', async () => {
    await after(3500, 'new');
    const askList = async (): Promise<Answers> => {
      machine.hear(N4);
      return NO_CLUSTER;
    };
    expect((await machine.probe(askList, askList)).consent).toBeUndefined();
  });

  it.each([
    [N4, /^n4 at https:..n4.test:2380 has called .* 0+aa.*correct "machines" in .* bootstrap --start-over"$/],
    [STANDBY, /^the standby n5 .* remembers cluster 0+aa.*"ctl backup restore".* bootstrap --start-over"$/],
  ])('remembers the call of $name through silence and restarts', async (caller, reason) => {
    machine.hear(caller);
    expect(await after(120_000, 'new')).toMatch(reason);
    restart();
    expect(await after(10_000, 'new')).toMatch(reason);
    expect(askedUrls).toEqual([]);
    expect(await after(0, 'start-over')).toBe('start-empty');
  });

  it.each([
    [FOUND, undefined, 's3://prod has backups'],
    [{ kind: 'unreadable', cause: 'denied' }, undefined, 'cannot be read: denied'],
    [{ kind: 'unreadable', cause: 'denied' }, 'if-any', 'cannot be read: denied'],
    [{ kind: 'none' }, 'always', 'there is no backup'],
  ] as const)('refuses with the backups %j and backup-restore %s', async (finding, when, reason) => {
    backups = finding;
    restart(when);
    expect(await after(10_000, 'new')).toContain(reason);
    expect(machine.sign).toContain(reason);
    expect(await after(0, 'start-over')).toBe('start-empty');
  });

  it('does not agree while the store hangs, although an earlier request found no backups', async () => {
    await after(3500, 'new');
    await after(6000);
    backups = new Promise(() => undefined);
    expect(await after(60_000, 'new')).toContain('looking for signs');
  });

  it('restores by itself although a standby calls, but not once a member has', async () => {
    backups = FOUND;
    restart('if-any');
    machine.hear(STANDBY);
    expect(await after(3000)).toContain('looking for signs');
    expect(await after(500)).toBe('restore');
    expect(await after(4000, 'new')).toBe('restore');
    machine.hear(N4);
    machine.hear(STANDBY);
    expect(await after(120_000)).toContain('n4 at');
  });

  it('probes a corrected list, and does not bootstrap with the old one', async () => {
    writeFile('understudy.yaml', 'machines: ["N4.test", "fd00::5"]');
    expect(await after(5000, 'start-over')).toContain('has changed');
    expect(askedUrls).toEqual(['https://n4.test:2380', 'https://[fd00::5]:2380']);
  });

  it.each(['', 'machines: [n4.te', 'machines: [https://n4.test]', 'machines: [n2.test, n1.test] # the same'])(
    'keeps its list if the file becomes %j',
    async (text) => {
      writeFile('understudy.yaml', text);
      expect(await after(3500, 'new')).toBe('start-empty');
      expect(askedUrls).toEqual([]);
    },
  );

  it('fails if data is moved into its directory while it waits', async () => {
    await after(1000);
    writeFile('data/n1.understudy/member/wal/identity');
    await expect(after(0)).rejects.toThrow('contains the data directory');
  });
});

it('a call carries any name, but no control character into a log', () => {
  const caller = { ...STANDBY, name: 'wäre & "n4"' };
  expect(decodeCaller(encodeCaller(caller))).toEqual(caller);
  expect(decodeCaller(encodeCaller({ ...N4, name: 'a\n\u001b[2J' })).name).toBe('a??[2J');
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
