// Programs as people build them on the packages, while members of the cluster behind them are killed and freeze, one at a
// time. SOAK_SECONDS says for how long.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expectSafe, freePorts, sized, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { RunningProgram } from './running-program.js';

const SECONDS = Number(process.env['SOAK_SECONDS'] ?? sized({ smallest: 90, full: 180 }));
/** Caches are full then, and code is compiled. */
const WARM_SECONDS = Math.min(120, SECONDS / 3);
const FREEZES_MS = [5000, 2000, 8000, 500];
const CALM_MS = 2000;
const MAX_GROWTH_BYTES = 8 * 1024 * 1024;

/** Who can be killed and frozen. */
interface Victim {
  readonly name: string;
  signal(signal: NodeJS.Signals): void;
  /** Resolves when it takes part again. */
  restart(): Promise<void>;
  serves(): Promise<void>;
}

/** What was killed and frozen when; shown with a failure. */
const events: string[] = [];

/** Kills one after the other, then freezes them, and so on until `isOver`; then all members serve. */
async function disturb(victims: readonly Victim[], isOver: () => boolean): Promise<void> {
  for (let turn = 0; !isOver(); turn++) {
    const victim = victims[turn % victims.length] as Victim;
    const round = Math.floor(turn / victims.length);
    const freezeMs = FREEZES_MS[Math.floor(round / 2) % FREEZES_MS.length] as number;
    const isKill = round % 2 === 0;
    events.push(`${new Date().toISOString()} ${victim.name} ${isKill ? 'killed' : `frozen for ${freezeMs} ms`}`);
    if (isKill) await victim.restart();
    else {
      victim.signal('SIGSTOP');
      await sleep(freezeMs);
      victim.signal('SIGCONT');
    }
    await victim.serves();
    await sleep(CALM_MS);
  }
}

function memberVictim({ name, process: server, clientUrl }: TestMember): Victim {
  return {
    name,
    signal: (signal) => server.signal(signal),
    restart: async () => {
      await server.end('SIGKILL');
      server.start();
    },
    serves: () => server.answers(`${clientUrl}/health`),
  };
}

class CounterMember implements Victim {
  readonly name: string;
  readonly url: string;
  readonly #args: readonly string[];
  program: RunningProgram;

  constructor(id: number, directory: string, port: number, peerUrls: readonly string[]) {
    this.name = `counter ${id}`;
    this.url = `http://127.0.0.1:${port}`;
    this.#args = [String(id), join(directory, String(id)), String(port), ...peerUrls];
    this.program = this.#start();
  }

  #start(): RunningProgram {
    return new RunningProgram('embedded-counter', this.#args);
  }

  signal(signal: NodeJS.Signals): void {
    this.program.signal(signal);
  }

  async restart(): Promise<void> {
    await this.program.kill();
    this.program = this.#start();
    await this.program.ready();
  }

  async serves(): Promise<void> {
    await waitUntil('the counter answers', async () => (await fetch(this.url)).ok);
  }
}

it(
  'neither leak nor hang, lose no lock, and are never answered wrongly',
  async () => {
    const cluster = await TestCluster.start({ voters: 3 });
    const directory = await mkdtemp(join(tmpdir(), 'soak-'));
    const ports = await freePorts(6);
    const peerUrls = ports.slice(3).map((port) => `http://127.0.0.1:${port}`);
    const counters = [1, 2, 3].map((id) => new CounterMember(id, directory, ports[id - 1] as number, peerUrls));
    const programs = ['configuration-cache', 'worker-pool', 'web-api'].map(
      (name) => new RunningProgram(name, cluster.endpoints),
    );
    const all = (): RunningProgram[] => [...programs, ...counters.map(({ program }) => program)];
    try {
      await Promise.all(all().map((program) => program.ready()));
      const endMs = performance.now() + SECONDS * 1000;
      const isOver = (): boolean => performance.now() >= endMs;
      // The first counter is left alone, so that its heap can be compared.
      const disturbed = Promise.all([
        disturb(cluster.members.map(memberVictim), isOver),
        disturb(counters.slice(1), isOver),
        count(counters, isOver),
      ]);
      await sleep(WARM_SECONDS * 1000);
      const kept = [...programs, (counters[0] as CounterMember).program];
      const before = await Promise.all(kept.map((program) => program.heap()));
      const [, , wrong] = await disturbed;
      const after = await Promise.all(kept.map((program) => program.heap()));
      const grown = kept.map(({ name }, at) => ({ name, bytes: (after[at] as number) - (before[at] as number) }));
      const reports = await Promise.all(all().map((program) => program.finish()));
      console.log(JSON.stringify({ grown, done: reports.map(({ counts }) => counts) }));
      expectSafe('the counter', wrong);
      expect(
        reports.flatMap(({ faults }) => faults),
        events.join('\n'),
      ).toEqual([]);
      expect(grown.filter(({ bytes }) => bytes > MAX_GROWTH_BYTES)).toEqual([]);
    } finally {
      await Promise.all(all().map((program) => program.kill()));
      await cluster.stop();
      await rm(directory, { recursive: true, force: true });
    }
  },
  (SECONDS + 300) * 1000,
);

/** Adds through one member after the other; returns what the counter said wrongly. */
async function count(members: readonly CounterMember[], isOver: () => boolean): Promise<string[]> {
  const wrong: string[] = [];
  let [least, most] = [0, 0];
  for (let turn = 0; !isOver(); turn++) {
    const { url } = members[turn % members.length] as CounterMember;
    const added = await fetch(url, { method: 'POST' }).catch(() => null);
    const value = Number(await added?.text().catch(() => ''));
    // Whatever is no clear refusal may have been counted.
    if (added?.status !== 503) most += 1;
    if (added?.status === 200) {
      if (value <= least || value > most) wrong.push(`${value}, and not ${least + 1} to ${most}`);
      least = value;
    }
    await sleep(5);
  }
  return wrong;
}
