/** A fleet of whole servers. It decides nothing: it adds machines, and reports the state of their cluster. */

import { promisify } from 'node:util';
import type { ClusterView, Plan } from '@understudy/membership';
import { type ConfState, EntryType } from '@understudy/raft-core';
import type { LeaderChange } from '@understudy/raft-node';
import type { Config, ReplicaSet } from '@understudy/server';
import { WsTransport } from '@understudy/server/internal';
import type { VirtualClock } from '../virtual-clock.js';
import { BaseFleet } from './base-fleet.js';
import { clientUrl, type Founding, firstConfig, peerUrl } from './first-flags.js';
import { Machine, type Peer } from './machine.js';

const WATCH_MS = 500;
/** More than any log here has. */
const LOG_BYTES = 64 * 1024 * 1024;

export interface FleetOptions {
  readonly seed?: number;
  /** This many machines vote from the beginning. */
  readonly voters: number;
  /** Default `bootstrap-expect`. */
  readonly founding?: Founding;
  /** Flags of every machine. */
  readonly flags?: readonly string[];
  /** The machines are replicas, with ordinals in the order in which they were added. */
  readonly numbered?: boolean;
}

/** Options of one machine. */
export interface MachineOptions {
  readonly zone?: string;
  readonly standbyOnly?: boolean;
}

/** Runs code on a new fleet, with its clocks and timers. */
export async function withFleet(options: FleetOptions, run: (fleet: Fleet) => Promise<void>): Promise<void> {
  const fleet = new Fleet(options);
  const restore = reportDeaths(fleet);
  await fleet.simulate(() => run(fleet)).finally(restore);
}

/**
 * Reports which processes the transport takes for dead, which it otherwise only reports to Raft. Returns a function
 * that undoes this.
 */
function reportDeaths(fleet: Fleet): () => void {
  const { start } = WsTransport.prototype;
  WsTransport.prototype.start = function (handlers): void {
    const onPeerDead = (id: number): void => {
      fleet.emit('dead', id);
      handlers.onPeerDead(id);
    };
    start.call(this, { ...handlers, onPeerDead });
  };
  return () => {
    WsTransport.prototype.start = start;
  };
}

/** Events for tests and checks. */
export interface FleetEvents {
  leader: [LeaderChange];
  /** A process begins to serve as a member. */
  peer: [Peer];
  /** A member has applied a configuration. */
  configuration: [Machine, ConfState];
  /** A member stops for good, because it was removed. */
  leaves: [memberId: number];
  /** A process has ended, since its member was asked to leave. */
  left: [Machine];
  /** A member takes the process of this one for dead. */
  dead: [memberId: number];
  /** A process ends by itself, because of its disk or what is on it. */
  ends: [Machine, why: string];
}

export class Fleet extends BaseFleet<Machine, FleetEvents> {
  /** How many replicas are wanted; null while that is unknown. */
  replicas: number | null = null;
  /** The machine whose keys the run has changed. While there is none, any difference is a false alarm. */
  differing: Machine | null = null;
  private readonly options: FleetOptions;
  private readonly byUrl = new Map<string, Machine>();
  private readonly configs = new Map<boolean, Config>();

  constructor(options: FleetOptions, clock?: VirtualClock) {
    super(options.seed ?? 1, clock);
    this.options = options;
  }

  /** Null unless the machines are numbered. */
  get replicaSet(): ReplicaSet | null {
    const ordinalOf = ({ peerUrls }: { readonly peerUrls: readonly string[] }): number =>
      this.machines.findIndex((machine) => machine === this.at(peerUrls[0] ?? ''));
    return this.options.numbered === true ? { wanted: () => this.replicas, ordinalOf } : null;
  }

  /** Adds machines `m1`, `m2` and so on; the first ones vote from the beginning. None is started. */
  add(count: number, options: MachineOptions = {}): Machine[] {
    const added = Array.from({ length: count }, () => {
      const number = this.machines.length + 1;
      const machine = new Machine(this, this.configOf(number, options));
      this.machines.push(machine);
      this.byUrl.set(peerUrl(number), machine);
      return machine;
    });
    return added;
  }

  machine(name: string): Machine {
    const machine = this.machines.find((candidate) => candidate.name === name);
    if (machine === undefined) throw new Error(`there is no machine ${name}`);
    return machine;
  }

  /** The machine of that member, also if it is down. */
  member(id: number): Machine | null {
    return this.machines.find(({ memberId }) => memberId === id) ?? null;
  }

  /** The machine has that name from its next start on. */
  move(machine: Machine, hostName: string): void {
    machine.move(hostName);
    for (const url of machine.config.advertisePeerUrls) this.byUrl.set(url, machine);
  }

  at(url: string): Machine | undefined {
    return this.byUrl.get(url);
  }

  /** From now on, the run fails if the condition is false while there is a leader. */
  watch(what: string, holds: () => boolean): void {
    const look = (): void => {
      if (this.leader !== null && !holds())
        this.failure ??= new Error(`not so at ${this.clock.now} ms: ${what}; ${this.describe()}`);
      if (this.failure === null) this.clock.after(WATCH_MS, look);
    };
    look();
  }

  peers(): Peer[] {
    return this.machines.flatMap(({ peer }) => peer ?? []);
  }

  /** The machines that the leader has as members. */
  get members(): Peer[] {
    const { members } = this.leading.state;
    return this.peers().filter(({ node }) => members.get(node.id) !== undefined);
  }

  /** The leader of the highest term, if there is one. */
  get leader(): Machine | null {
    let leader: Machine | null = null;
    for (const machine of this.machines) {
      if (machine.peer?.node.isLeader !== true) continue;
      if (leader === null || machine.peer.node.term > (leader.peer?.node.term ?? 0)) leader = machine;
    }
    return leader;
  }

  /** The leader as a member; throws if there is none. */
  get leading(): Peer {
    const peer = this.leader?.peer;
    if (peer === undefined || peer === null)
      throw new Error(`nobody leads at ${this.clock.now} ms; ${this.describe()}`);
    return peer;
  }

  /** Names of the voters in the leader's applied configuration, including those of dead machines, sorted. */
  get voters(): string[] {
    const { confState } = this.leading.state;
    return this.named([...new Set([...confState.voters, ...confState.votersOutgoing])]);
  }

  get learners(): string[] {
    const { learners, learnersNext } = this.leading.state.confState;
    return this.named([...learners, ...learnersNext]);
  }

  /** Names in the register of standbys. */
  get standbys(): string[] {
    return sorted(this.leading.state.standbys.list().map(({ name }) => name));
  }

  /** Names of the reserved standbys. */
  get reserved(): string[] {
    const list = this.leading.state.standbys.list();
    return sorted(list.filter(({ reservation }) => reservation !== null).map(({ name }) => name));
  }

  get view(): ClusterView {
    const { executor } = this.leading.ladder;
    return (this.leader as Machine).inspect(() => executor.view());
  }

  get plan(): Plan {
    const { executor } = this.leading.ladder;
    return (this.leader as Machine).inspect(() => executor.plan());
  }

  /** The number of configuration changes in the leader's log. */
  async configEntries(): Promise<number> {
    const { log } = this.leading;
    const to = log.lastIndex() + 1;
    let count = 0;
    for (let from = log.firstIndex(); from < to;) {
      const entries = log.entries(from, to, LOG_BYTES);
      if (entries === 'pending') await this.done(promisify(log.fetch).call(log, from, to, LOG_BYTES));
      else if (typeof entries === 'string') throw new Error(`entry ${from} of the leader is ${entries}`);
      else {
        count += entries.filter(({ data, type }) => type !== EntryType.Normal && data.length > 0).length;
        from += entries.length;
      }
    }
    return count;
  }

  /** Sets the policy, as an operator does: `activeSize=3`. */
  async set(...words: string[]): Promise<void> {
    const changed = await this.done(this.leading.ladder.changes.setPolicy(words, null, NO_CALLER));
    if (!changed.ok) throw new Error(changed.text);
  }

  describe(): string {
    const lines = this.machines.slice(0, 12).map((machine) => `${machine.name} ${activityOf(machine)}`);
    const plan = this.leader === null ? [] : this.plan.explain;
    return [...lines, ...plan].join('; ');
  }

  private named(ids: readonly number[]): string[] {
    const { members } = this.leading.state;
    return sorted(
      ids.map((id) => {
        const [url = ''] = members.get(id)?.peerUrls ?? [];
        return this.at(url)?.name ?? `member ${id}`;
      }),
    );
  }

  /** The flags are parsed once for the first voters and once for the others. */
  private configOf(number: number, { zone = '', standbyOnly = false }: MachineOptions): Config {
    const { flags = [], founding = 'bootstrap-expect', voters } = this.options;
    const isFirst = number <= voters;
    const config = this.configs.get(isFirst) ?? firstConfig(number, voters, founding, flags);
    this.configs.set(isFirst, config);
    return {
      ...config,
      name: `m${number}`,
      zone,
      role: standbyOnly ? 'standby-only' : 'any',
      advertisePeerUrls: [peerUrl(number)],
      advertiseClientUrls: [clientUrl(number)],
    };
  }
}

const NO_CALLER = { raw: null, timeoutMs: undefined };

function activityOf({ peer, refusal, running, standby }: Machine): string {
  if (refusal !== null) return `refuses: ${refusal}`;
  if (peer !== null) return peer.node.isLeader ? 'leads' : 'is a peer';
  if (standby !== null) return 'stands by';
  return running ? 'runs' : 'is down';
}

/** By their numbers. */
function sorted(names: readonly string[]): string[] {
  return [...names].sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
}
