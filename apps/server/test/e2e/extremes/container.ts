/** A server that runs as the chart would run it in a container of 512 MiB, and the measurements of its process. */
import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { freePorts, type TestMember } from '@understudy/testbed';

export const CONTAINER_MIB = 512;
const PROBE = fileURLToPath(new URL('probe.cjs', import.meta.url));

export interface Usage {
  readonly peakMib: number;
  /** The CPU time of the longest turn of the event loop. */
  readonly turnMs: number;
}

export class Container {
  readonly member: TestMember;
  readonly #metricsUrl: string;
  readonly #turnsFile: string;
  readonly #peakKib = new Int32Array(new SharedArrayBuffer(4));

  static async start(member: TestMember): Promise<Container> {
    const [metricsPort] = await freePorts(1);
    return new Container(member, `http://127.0.0.1:${metricsPort}`);
  }

  private constructor(member: TestMember, metricsUrl: string) {
    this.member = member;
    this.#metricsUrl = metricsUrl;
    this.#turnsFile = `${member.dataDir}.turns`;
    member.process.start([`--listen-metrics-urls=${metricsUrl}`], {
      NODE_OPTIONS: `--max-semi-space-size=16 --max-old-space-size=${CONTAINER_MIB / 2} --require="${PROBE}"`,
      MALLOC_ARENA_MAX: '1',
      CONTAINER_BYTES: String(CONTAINER_MIB * 2 ** 20),
      TURNS_FILE: this.#turnsFile,
    });
    const workerData = { pid: member.process.pid, peakKib: this.#peakKib };
    // The worker ends with an error when the process is gone.
    new Worker(new URL('peak-memory.mjs', import.meta.url), { workerData }).on('error', () => undefined).unref();
  }

  ready(): Promise<void> {
    return this.member.process.answers(`${this.#metricsUrl}/readyz`);
  }

  /** Whether a linearizable read succeeds. A standby would redirect one without a token. */
  async reads(): Promise<boolean> {
    const request = { method: 'POST', headers: { authorization: 'none' }, body: '{"key":"AA=="}' };
    return (await fetch(`${this.member.clientUrl}/v3/kv/range`, request)).ok;
  }

  /** The usage since the last call. */
  async takeUsage(): Promise<Usage> {
    const turns = await readFile(this.#turnsFile, { encoding: 'latin1', flag: 'a+' });
    await writeFile(this.#turnsFile, '');
    const peakMib = Math.round(Atomics.exchange(this.#peakKib, 0, 0) / 1024);
    return { peakMib, turnMs: Math.max(...turns.split('\n').map(Number)) };
  }

  /** The value of a metric without labels; 0 if the server does not have it. */
  async metric(name: string): Promise<number> {
    const text = await (await fetch(`${this.#metricsUrl}/metrics`)).text();
    return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1] ?? 0);
  }
}
