/** `--bootstrap`, with machines that are only `decide` and its source. Whole servers are in `e2e/join-by-name.long.test.ts`. */

import type { Answer } from '@understudy/cluster/internal/peers';
import { formatId } from '@understudy/cluster/internal/tables';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { decide } from '../../src/bootstrap/decide.js';
import { DnsSource } from '../../src/bootstrap/sources/dns.js';
import { type Config, resolveOptions } from '../../src/config/config.js';
import { NO_HOSTS } from '../../src/config/discovered-hosts.js';
import type { ServerOptions } from '../../src/config/server-options.js';

const NAME = 'http://app.test:1';
const urlOf = (n: number): string => `http://10.0.0.${n}:1`;
const configOf = (options: ServerOptions): Config =>
  resolveOptions({ join: [NAME], ...options }, { terminal: false, hosts: NO_HOSTS, warn: () => undefined });
const CONFIG = configOf({ bootstrap: true });

interface Waiting {
  readonly source: DnsSource;
  readonly config: Config;
  view?: string | undefined;
}

/** Machine N is at 10.0.0.N, and the lowest N has the lowest registration. */
class Machines {
  /** The initial voters of each cluster that was bootstrapped. */
  readonly bootstrapped: string[][] = [];
  readonly #states = new Map<number, Waiting | 'starting' | 'silent'>();
  readonly #listed = new Map<number, readonly number[]>();

  constructor(count: number, bootstrapExpect?: number, base: Config = CONFIG) {
    for (let n = 1; n <= count; n++) {
      const lookUp = async (url: string) =>
        (url === NAME ? (this.#listed.get(n) ?? []) : [n]).map((other) => ({
          url,
          address: { address: `10.0.0.${other}`, family: 4 },
        }));
      const config = { ...base, advertisePeerUrls: [urlOf(n)], bootstrap: { expect: bootstrapExpect } };
      const ask = async ({ address }: { address: { address: string } | null }) =>
        this.#answer(Number(address?.address.split('.')[3]));
      this.#states.set(n, { source: new DnsSource({ lookUp, ask }, config), config });
    }
  }

  silence(n: number): void {
    this.#states.set(n, 'silent');
  }

  /** One round of machine `n`, to which DNS names `listed`. Resolves with what it waits for. */
  async step(n: number, ...listed: number[]): Promise<string> {
    const state = this.#states.get(n);
    if (typeof state !== 'object') return '';
    this.#listed.set(n, listed);
    const disk = { hasLog: false, standby: { registration: formatId(n), cluster: null }, isUnused: true };
    const answers = { machines: await state.source.askAll(), reports: [] };
    const plan = decide(disk, answers, { ...state.config, nonce: formatId(100 + n) });
    if (plan.kind === 'wait') {
      state.view = plan.view ?? state.view;
      return plan.reason;
    }
    if (plan.kind === 'bootstrap') this.bootstrapped.push(plan.bootstrap.flatMap(({ peerUrls }) => peerUrls).sort());
    this.#states.set(n, 'starting');
    return '';
  }

  #answer(n: number): Answer {
    const state = this.#states.get(n) ?? 'silent';
    if (typeof state === 'string') return { url: NAME, kind: state === 'silent' ? state : 'unsure', cause: state };
    return { url: NAME, kind: 'none', registration: formatId(n), view: state.view, machine: { peerUrl: urlOf(n) } };
  }
}

describe('machines behind a name', () => {
  it('wait for their own record, for each that is listed, and for as many as are expected', async () => {
    const machines = new Machines(2, 3);
    expect(await machines.step(1, 2)).toMatch(/does not lead to this machine/);
    expect(await machines.step(1, 1, 2, 3)).toMatch(/app.test:1 at 10.0.0.3 \(silent\)/);
    expect(await machines.step(1, 1, 2)).toMatch(/2 of the 3 machines/);
  });

  it('wait for one that has left DNS, until it has been silent for half a minute', async () => {
    onTestFinished(() => void vi.restoreAllMocks());
    const machines = new Machines(2);
    expect(await machines.step(1, 1, 2)).toMatch(/see the same machines/);
    machines.silence(2);
    expect(await machines.step(1, 1)).toMatch(/10.0.0.2 \(silent\)/);
    vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 31_000);
    await machines.step(1, 1);
    expect(machines.bootstrapped).toEqual([[urlOf(1)]]);
  });

  describe('for the copies of an app', () => {
    const config = { ...CONFIG, embedded: { autoRecover: true } };

    it('do not wait for a replaced one that cannot have bootstrapped', async () => {
      const machines = new Machines(3, undefined, config);
      machines.silence(3);
      await machines.step(2, 1, 2, 3);
      machines.silence(1);
      await machines.step(2, 2);
      expect(machines.bootstrapped).toEqual([[urlOf(2)]]);
    });

    it('wait for one that may have, and for one that still answers', async () => {
      const machines = new Machines(3, undefined, config);
      await machines.step(2, 1, 2, 3);
      machines.silence(1);
      expect(await machines.step(2, 2)).toMatch(/10.0.0.1 \(silent\)/);
      await machines.step(3, 1, 2, 3);
      expect(await machines.step(3, 3)).toMatch(/10.0.0.2:1 bootstraps/);
    });
  });

  it('bootstrap one cluster in every order of rounds, whichever earlier state of DNS each round sees', async () => {
    // The records appear in this order, so each new machine would be the one to bootstrap.
    const states = [[3], [3, 2], [3, 2, 1]];
    const rounds = [1, 2, 3].flatMap((n) => states.flatMap((listed) => (listed.includes(n) ? [{ n, listed }] : [])));
    const length = 4;
    for (let code = 0; code < rounds.length ** length; code++) {
      const machines = new Machines(3);
      const order = [...code.toString(rounds.length).padStart(length, '0')].flatMap((at) => rounds[Number(at)] ?? []);
      for (const { n, listed } of order) await machines.step(n, ...listed);
      for (const n of [3, 2, 1]) await machines.step(n, 3, 2, 1);
      expect(machines.bootstrapped, JSON.stringify(order)).toHaveLength(1);
    }
  });

  it('do not bootstrap while one of them sees fewer, and may be about to bootstrap', async () => {
    const machines = new Machines(2);
    expect(await machines.step(1, 1, 2)).toMatch(/see the same machines as this one: http:\/\/10.0.0.2:1/);
    await machines.step(2, 2);
    expect(machines.bootstrapped).toEqual([[urlOf(2)]]);
  });
});

describe('the flags', () => {
  it('ask for three voters with --bootstrap, unless the policy has a size', () => {
    expect(configOf({ bootstrap: true }).policySettings).toEqual({ activeSize: 3 });
    expect(configOf({ bootstrap: true, policy: { activeSize: 1 } }).policySettings).toEqual({ activeSize: 1 });
  });

  it('let --bootstrap-expect count the addresses of a single name that is not the own', () => {
    expect(configOf({ bootstrapExpect: 3 })).toMatchObject({ bootstrap: { expect: 3 }, initialCluster: [] });
    expect(configOf({ bootstrapExpect: 1, listenPeerUrls: [NAME] }).bootstrap).toBeNull();
    expect(configOf({}).bootstrap).toBeNull();
    expect(configOf({ bootstrap: true, role: 'standby-only' }).bootstrap).toBeNull();
  });

  it('are refused if nothing says where the machines are, or the cluster is said to exist', () => {
    const bare = () => resolveOptions({ bootstrap: true }, { terminal: false, hosts: NO_HOSTS, warn: () => undefined });
    expect(bare).toThrow('--bootstrap: needs --join');
    expect(() => configOf({ bootstrap: true, initialClusterState: 'existing' })).toThrow('cannot be combined with');
    expect(() => configOf({ bootstrapExpect: 10 })).toThrow('outside 1..9');
  });
});
