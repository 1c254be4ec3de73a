/**
 * Three members under load, whose value files and tables are corrupted again and again. Nobody helps them, except that a
 * process that ends is started again. `SOAK_SECONDS` and `SOAK_MIB` set the duration and the size of the state.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { Client } from '@understudy/client';
import { expectSafe, seededRandom, sized, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { corruptFile } from '../corruption/corrupt-file.js';
import { VALUE_BYTES, Workload } from '../corruption/workload.js';

const SECONDS = Number(process.env['SOAK_SECONDS'] ?? sized({ smallest: 80, full: 180 }));
/** A full backup must fit into the soak. On two busy cores, one of 100 MiB takes 80 s. */
const MIB = Number(process.env['SOAK_MIB'] ?? sized({ smallest: 20, full: 100 }));
const CORRUPTIONS = Math.min(100, Math.ceil(SECONDS / 4));
const CTL = fileURLToPath(new URL('../../../ctl/bin/understudyctl.js', import.meta.url));
const PATIENCE_MS = 300_000;

const run = promisify(execFile);

interface Usage {
  readonly diskMib: number;
  readonly memoryMib: number;
  readonly descriptors: number;
}

async function usageOf({ dataDir, process: { pid } }: TestMember): Promise<Usage> {
  // `du` counts linked files once. It fails, but still prints the sum, if a file goes meanwhile.
  const { stdout } = await run('du', ['-sm', dataDir]).catch((error: { stdout: string }) => error);
  const memoryKib = Number(/RssAnon:\s*(\d+)/.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0);
  const descriptors = (await readdir(`/proc/${pid}/fd`)).length;
  return { diskMib: Number.parseInt(stdout, 10), memoryMib: Math.round(memoryKib / 1024), descriptors };
}

/** The highest value in each quarter of the run. */
function peaks(samples: readonly Usage[], field: keyof Usage): number[] {
  const quarter = samples.length / 4;
  return [0, 1, 2, 3].map((n) =>
    Math.max(...samples.slice(n * quarter, (n + 1) * quarter).map((usage) => usage[field])),
  );
}

function clientOf(...members: readonly TestMember[]): Client {
  const isPinned = members.length === 1;
  const options = { timeoutMs: 30_000, ...(isPinned && { followLeader: false, findVoters: false, syncIntervalMs: 0 }) };
  const client = new Client({ endpoints: members.map(({ clientUrl }) => clientUrl) }, options);
  onTestFinished(() => client.close());
  return client;
}

it.skipIf(process.platform !== 'linux')(
  'a cluster repairs corruption on all members while it serves',
  { timeout: 1000 * SECONDS + 5 * PATIENCE_MS },
  async () => {
    const backups = await mkdtemp(join(tmpdir(), 'soak-backups-'));
    const backupUrl = `--backup-url=${pathToFileURL(backups)}`;
    const share = (part: number): string => `${Math.ceil(SECONDS * part)}s`;
    const flags = [
      backupUrl,
      `--backup-full-interval=${share(1 / 4)}`,
      `--backup-retention=${share(1 / 3)}`,
      `--scrub-interval=${share(1 / 10)}`,
    ];
    const cluster = await TestCluster.start({
      flags: [...flags, '--log-format=json', `--quota-backend-bytes=${4 * 2 ** 30}`],
    });
    onTestFinished(() => cluster.stop().then(() => rm(backups, { recursive: true })), PATIENCE_MS);
    const { members } = cluster;
    const ctl = (...args: string[]) =>
      run(process.execPath, [CTL, `--endpoints=${cluster.endpoints.join()}`, '--command-timeout=5m', ...args]);
    const load = new Workload((MIB * 2 ** 20) / VALUE_BYTES);
    const [client, each] = [clientOf(...members), members.map((member) => clientOf(member))];
    await load.fill(client);

    const log = new Set<string>();
    const exits: string[] = [];
    const supervisor = setInterval(() => {
      for (const { name, process } of members) {
        for (const line of process.output.split('\n')) log.add(`${name} ${line}`);
        if (process.running) continue;
        exits.push(`${name}: ${process.output.split('\n').at(-1)}`);
        process.start();
      }
    }, 500);
    const end = new AbortController();
    onTestFinished(() => {
      clearInterval(supervisor);
      end.abort();
    });
    const loaded = load.run(client, each, end.signal);
    const random = seededRandom();
    const samples: Usage[] = [];
    const corrupted = { '.values': 0, '.ldb': 0, '.log': 0 };
    for (let n = 0; n < CORRUPTIONS; n++) {
      const due = delay((1000 * SECONDS) / CORRUPTIONS);
      const { dataDir } = members[Math.floor(random() * members.length)] as TestMember;
      const corrupt = (ending: keyof typeof corrupted) =>
        corruptFile(dataDir, ending, random).then(() => ++corrupted[ending]);
      // A young LevelDB has no table yet.
      await waitUntil(
        'a file to corrupt',
        () => corrupt(n % 2 === 0 ? '.values' : '.ldb').catch(() => corrupt('.log')),
        PATIENCE_MS,
      );
      for (const usage of await Promise.allSettled(members.map(usageOf)))
        if (usage.status === 'fulfilled') samples.push(usage.value);
      await due;
    }
    end.abort();
    await loaded;

    const lines = (text: string): string[] => [...log].filter((line) => line.includes(text));
    const repairsMs = lines('repaired the state on disk')
      .map((line) => (JSON.parse(line.slice(3)) as { ms: number }).ms)
      .sort((a, b) => a - b);
    const usage = {
      diskMib: peaks(samples, 'diskMib'),
      memoryMib: peaks(samples, 'memoryMib'),
      descriptors: peaks(samples, 'descriptors'),
    };
    const [median, p90, longest] = [0.5, 0.9, 1].map((part) => repairsMs[Math.ceil(part * repairsMs.length) - 1]);
    const snapshots = lines('installed a snapshot from a peer').length;
    const fullBackups = lines('made a full backup').length;
    console.log({
      corrupted,
      repairs: repairsMs.length,
      repairMs: { median, p90, longest },
      snapshots,
      fullBackups,
      exits,
      ...load.counts,
      failures: load.failures,
      ...usage,
    });

    for (const own of each) await load.checkAll(own);
    expectSafe('wrong answers and lost keys', load.wrong);
    expect(repairsMs.length).toBeGreaterThan(CORRUPTIONS / 10);
    // The first is made before the load.
    expect(fullBackups).toBeGreaterThan(1);
    await waitUntil('a pass that leaves no corruption', () => ctl('scrub'), PATIENCE_MS);
    // A snapshot needs the space of a second state for a while.
    expect(Math.max(...usage.diskMib)).toBeLessThan(3 * MIB + 600);
    for (const [first = 0, second = 0, , last = 0] of [usage.memoryMib, usage.descriptors])
      expect(last).toBeLessThan(1.5 * Math.max(first, second));

    const restored = await TestCluster.prepare({ voters: 1, flags: [`--quota-backend-bytes=${4 * 2 ** 30}`] });
    onTestFinished(() => restored.stop(), PATIENCE_MS);
    const [copy] = restored.members as [TestMember];
    const place = [
      `--data-dir=${copy.dataDir}`,
      '--name=n1',
      `--initial-cluster=n1=${copy.peerUrl}`,
      `--initial-advertise-peer-urls=${copy.peerUrl}`,
    ];
    await ctl('backup', 'now', '--changes-only');
    await ctl('backup', 'restore', backupUrl, ...place);
    copy.process.start();
    await copy.process.answers(`${copy.clientUrl}/readyz`, PATIENCE_MS);
    await load.checkAll(clientOf(copy));
    expectSafe('keys that the backup lacks', load.wrong);
  },
);
