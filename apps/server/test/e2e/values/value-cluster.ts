/** Three voters and a standby as processes, with writers that use every route and protocol at once. */
import { randomBytes } from 'node:crypto';
import { seededRandom, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { Api } from '../../ways/api.js';
import { type ClientTls, clientTls, Port } from '../../ways/port.js';
import { type Json, PROTOCOLS, type Protocol } from '../../ways/protocols.js';
import { revisionOf, succeeded } from './answers.js';
import { History, type Put } from './history.js';
import { KEY_COUNT, type Sizes } from './value-sizes.js';

export const KEYS = Array.from({ length: KEY_COUNT }, (_, index) => btoa(`k${String(index).padStart(3, '0')}`));
export const ROUTES = ['leader', 'follower', 'standby'] as const;

const FLAGS = [
  // Neither a stalled machine nor a stopped voter changes a role, so that every write must succeed.
  '--election-timeout=10000',
  '--policy=activeSize=3 failoverAfter=30m',
  '--standby-mode=forward',
  // The log keeps one pass over the keys, but not three.
  `--snapshot-catchup-entries=${KEY_COUNT}`,
  '--snapshot-count=50',
];
const WRITERS_A_CLIENT = 2;
const PUTS_A_TXN = 3;
/** A transaction with a longer value might exceed the size of a request. */
const MAX_TXN_VALUE_LENGTH = 500_000;

const must = (api: Api, name: string, request: object): Promise<Json> =>
  succeeded(`${name} over ${api.protocol}`, api.call(name, request));

export class ValueCluster {
  readonly history = new History();
  /** The victim is the second follower. No writer uses it, so a test may stop it. */
  machines!: Record<(typeof ROUTES)[number] | 'victim', TestMember>;
  #cluster!: TestCluster;
  readonly #writers: Api[] = [];
  readonly #clients: Api[] = [];
  readonly #random = seededRandom();
  #tls: ClientTls | undefined;
  #passes = 0;

  async start(tls: boolean): Promise<void> {
    this.#cluster = await TestCluster.start({ tls, flags: FLAGS });
    if (this.#cluster.ca !== null) this.#tls = clientTls(this.#cluster.ca);
    const leader = await this.#cluster.leader();
    const [follower, victim] = this.#cluster.members.filter((one) => one !== leader) as [TestMember, TestMember];
    const standby = await this.#cluster.prepareMachine('standby', [`--join=${this.portOf(leader).url}`]);
    standby.process.start();
    this.machines = { leader, follower, victim, standby };
    for (const route of ROUTES) {
      for (const protocol of PROTOCOLS)
        this.#writers.push(await this.connect(this.portOf(this.machines[route]), protocol));
    }
  }

  async end(): Promise<void> {
    for (const client of this.#clients) client.disconnect();
    await Promise.all(this.#cluster.members.map(({ process }) => process.end('SIGKILL')));
    await this.#cluster.stop();
  }

  get voters(): TestMember[] {
    return [this.machines.leader, this.machines.follower, this.machines.victim];
  }

  portOf({ tlsUrl, clientUrl }: TestMember): Port {
    return new Port(tlsUrl ?? clientUrl, this.#tls);
  }

  /** Resolves when the port has answered a linearizable read. */
  async connect(port: Port, protocol: Protocol): Promise<Api> {
    const api = new Api(port, protocol);
    this.#clients.push(api);
    await waitUntil(`${port.url} serves ${protocol}`, () => {
      api.disconnect();
      return api.revision();
    });
    return api;
  }

  /** The sum over all labels and the given members. */
  async metric(name: string, members: readonly TestMember[]): Promise<number> {
    const pages = await Promise.all(members.map(async ({ clientUrl }) => (await fetch(`${clientUrl}/metrics`)).text()));
    const samples = pages.join('\n').matchAll(new RegExp(`^${name}(?:{.*})? (\\S+)$`, 'gm'));
    return [...samples].reduce((sum, [, value]) => sum + Number(value), 0);
  }

  /** One pass: gives each key a new value of random bytes. `onWritten` is called for each acknowledged key. */
  async writeAll(sizes: Sizes, onWritten?: (key: string) => void): Promise<void> {
    const unused = sizes(this.#random, this.#passes++);
    const puts = KEYS.map((key) => {
      const [size = 0] = unused.splice(Math.floor(this.#random() * unused.length), 1);
      return { key, value: randomBytes(size).toString('base64') };
    });
    const write = async (api: Api): Promise<void> => {
      while (puts.length > 0) {
        const fits = puts.slice(0, PUTS_A_TXN).every(({ value }) => value.length < MAX_TXN_VALUE_LENGTH);
        const taken = puts.splice(0, fits && this.#random() < 0.25 ? PUTS_A_TXN : 1);
        await (taken.length === 1 ? this.#put(api, taken[0] as Put) : this.#txn(api, taken));
        for (const { key } of taken) onWritten?.(key);
      }
    };
    await Promise.all(this.#writers.flatMap((api) => Array.from({ length: WRITERS_A_CLIENT }, () => write(api))));
  }

  async compact(revision: number): Promise<void> {
    await must(this.#writers[0] as Api, 'kv/compaction', { revision, physical: true });
    this.history.compact(revision);
  }

  /** Makes the leader and the follower write their values to files, and move those that lie among compacted ones. */
  async defragment(): Promise<void> {
    const atVoters = [this.#writers[0], this.#writers[PROTOCOLS.length]] as Api[];
    await Promise.all(atVoters.map((api) => must(api, 'maintenance/defragment', {})));
  }

  async #put(api: Api, put: Put): Promise<void> {
    const answer = await must(api, 'kv/put', { ...put, prev_kv: true });
    this.history.add(put, revisionOf(answer));
    this.history.expectValue(`a put over ${api.protocol}`, answer['prev_kv'], put.key, revisionOf(answer) - 1);
  }

  /** The transaction also reads each value that it has written. */
  async #txn(api: Api, puts: readonly Put[]): Promise<void> {
    const gets = puts.map(({ key }) => ({ request_range: { key } }));
    const answer = await must(api, 'kv/txn', { success: [...puts.map((put) => ({ request_put: put })), ...gets] });
    for (const [index, put] of puts.entries()) {
      const { response_range } = (answer['responses'] as Json[])[puts.length + index] as Json;
      this.history.add(put, revisionOf(answer));
      this.history.expectRange(`a txn over ${api.protocol}`, response_range as Json, [put.key], revisionOf(answer));
    }
  }
}
