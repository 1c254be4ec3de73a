// A cluster as its replicated tables and its configuration, with machines under it that answer or do not. The leader's own
// code looks, plans and acts: what a node does is made up here, and nothing of what the ladder decides.
import { EventEmitter } from 'node:events';
import { type Action, type ClusterView, type Plan, plan, quorumSize } from '@understudy/membership';
import { type ConfChange, type ConfState, EMPTY_CONF_STATE, LEAVE_JOINT, nextConfState } from '@understudy/raft-core';
import {
  type AppliedState,
  applyChange,
  type Command,
  LadderTable,
  MemberTable,
  newMemberRecord,
  refuseChange,
  StandbyTable,
  type Tables,
} from '@understudy/state-machine';
import { Alarms } from '../../src/ladder/alarms.js';
import { clusterView, observeMembers } from '../../src/ladder/cluster-view.js';
import { CurrentPolicy } from '../../src/ladder/current-policy.js';
import { type ActionResult, executeAction } from '../../src/ladder/execute-action.js';
import { HealthHistory } from '../../src/ladder/health-history.js';
import { MemberCommands } from '../../src/ladder/member-commands.js';
import { PolicyChanges } from '../../src/ladder/policy-changes.js';
import type { Member } from '../../src/member/member.js';
import { Machine } from './machine.js';
import { LeaderStandbys } from './standbys.js';

const ELECTION_TIMEOUT_MS = 1_000;
const LOOK_MS = ELECTION_TIMEOUT_MS / 5;
const CONFIG = {
  ...{ electionTimeoutMs: ELECTION_TIMEOUT_MS, heartbeatIntervalMs: 0, strictReconfigCheck: true },
  ...{ snapshotCount: 100_000, catchUpEntries: 5_000, policySettings: {} },
};
const SILENT = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

/** What happens to a change that was just proposed. */
export type Fate = 'applied' | 'leader-lost-before' | 'leader-lost-after';

export class Cluster {
  nowMs = 10_000_000;
  readonly machines: Machine[] = [];
  readonly tables: Tables = { members: new MemberTable(), ladder: new LadderTable(), standbys: new StandbyTable() };
  conf: ConfState = EMPTY_CONF_STATE;
  confIndex = 1;
  term = 1;
  leaderId = 0;
  lastIndex = 100;
  committedInTerm = true;
  /** Asked at each change; a life decides. */
  fateOf: () => Fate = () => 'applied';
  readonly policy: CurrentPolicy;
  readonly commands: MemberCommands;
  readonly policyChanges: PolicyChanges;
  readonly standbys: LeaderStandbys;
  readonly #alarms = new Alarms();
  #tracks = new HealthHistory(ELECTION_TIMEOUT_MS);
  readonly #member: Member;
  #acting = false;
  #lastId = 1_000;
  /** The last known position of a member: it is read far more often than it changes. */
  readonly #foundAt = new Map<number, Machine>();
  readonly #marks = { newId: () => ++this.#lastId, epochMs: () => this.nowMs };

  constructor(voters: number, zones: readonly string[]) {
    this.#member = this.#fakeMember();
    this.policy = new CurrentPolicy(this.#member);
    this.standbys = new LeaderStandbys(this);
    const deps = { member: this.#member, policy: this.policy, executor: this, marks: this.#marks };
    this.commands = new MemberCommands(deps);
    this.policyChanges = new PolicyChanges(this.#member, this.policy);
    const ids = Array.from({ length: voters }, (_, place) => place + 1);
    for (const id of ids) {
      const machine = this.addMachine(zones[id % zones.length] ?? '');
      machine.become(id, 0);
      const { name, peerUrl, zone } = machine;
      const known = { directoryId: 'd', protocol: { min: 1, max: 1 }, promotion: 'join' } as const;
      this.tables.members.put(newMemberRecord({ id, name, peerUrls: [peerUrl], zone, ...known }));
    }
    this.conf = { ...EMPTY_CONF_STATE, voters: ids };
    this.#lead(1);
  }

  addMachine(zone: string): Machine {
    const number = this.machines.length + 1;
    const machine = new Machine(`n${number}`, `http://10.0.${number >> 8}.${number & 255}:2380`, zone);
    this.machines.push(machine);
    return machine;
  }

  standbyFromConfig(memberId: number): Machine | undefined {
    const known = this.#foundAt.get(memberId);
    if (known?.memberId === memberId) return known;
    const found = this.machines.find((machine) => machine.memberId === memberId);
    if (found !== undefined) this.#foundAt.set(memberId, found);
    return found;
  }

  answers(memberId: number): boolean {
    return this.standbyFromConfig(memberId)?.answers(memberId, this.nowMs) ?? false;
  }

  /** Answering voters less the quorum; in a joint configuration, of the half with fewer. */
  get slack(): number {
    const of = (ids: readonly number[]): number => ids.filter((id) => this.answers(id)).length - quorumSize(ids.length);
    const { voters, votersOutgoing } = this.conf;
    return votersOutgoing.length === 0 ? of(voters) : Math.min(of(voters), of(votersOutgoing));
  }

  get isLed(): boolean {
    return this.slack >= 0 && this.answers(this.leaderId);
  }

  /** Time passes, and the machines do what they do by themselves. */
  pass(durationMs: number): void {
    // The last looks are as far apart as a leader's: so is how long a round of catching up takes.
    for (const partMs of [durationMs - 2 * LOOK_MS, LOOK_MS, LOOK_MS]) {
      this.nowMs += Math.max(1, partMs);
      this.lastIndex += 1;
      if (this.#finishJoint()) this.standbys.machinesMove();
      this.#catchUp(Math.max(1, partMs));
      if (!this.isLed) this.#elect();
      if (this.isLed) this.#look();
    }
  }

  view(): ClusterView {
    const { nowMs } = this;
    const parts = {
      tracks: this.#tracks,
      standbys: this.standbys.views(),
      lost: this.standbys.lostMembers(),
      alarms: this.#alarms.list,
    };
    return clusterView(this.#member, this.#member.node.status(), this.policy.policy, parts, { nowMs, epochMs: nowMs });
  }

  plan(): Plan {
    return plan(this.view(), this.policy.policy, this.nowMs);
  }

  async executeAction(action: Action, commands: number): Promise<ActionResult> {
    this.#acting = true;
    const deps = { member: this.#member, alarms: this.#alarms, standbys: this.standbys, commands, marks: this.#marks };
    const carried = await executeAction(deps, action);
    this.#acting = false;
    this.standbys.machinesMove();
    return carried;
  }

  loseLeader(): void {
    const { voters, votersOutgoing } = this.conf;
    const able = [...new Set([...voters, ...votersOutgoing])].filter((id) => id !== this.leaderId && this.answers(id));
    const next = able[this.term % able.length];
    if (next !== undefined) this.#lead(next);
  }

  #elect(): void {
    const next = this.slack < 0 ? undefined : this.conf.voters.find((id) => this.answers(id));
    if (next !== undefined) this.#lead(next);
  }

  #lead(id: number): void {
    this.term += 1;
    this.leaderId = id;
    this.#alarms.clear();
    for (const machine of this.machines) machine.heardAtMs = null;
    this.#tracks = new HealthHistory(ELECTION_TIMEOUT_MS);
    this.#tracks.restore(this.tables.ladder.silences, this.nowMs);
    this.#tracks.restart(this.nowMs);
  }

  #look(): void {
    const status = this.#member.node.status();
    this.#tracks.look(
      observeMembers(this.#member, status),
      { lastIndex: this.lastIndex, ...this.policy.policy },
      this.nowMs,
    );
    const silences = this.#tracks.news(this.nowMs);
    if (silences === null) return;
    this.tables.ladder.setSilences({ term: this.term, silences }, this.term, this.tables.members);
  }

  #catchUp(durationMs: number): void {
    const { members } = this.tables;
    for (const machine of this.machines) {
      if (!machine.answers(machine.memberId, this.nowMs) || machine.memberId === 0) continue;
      machine.heardAtMs = this.nowMs;
      const own = machine.memberId === this.leaderId;
      machine.match = own ? this.lastIndex : Math.min(this.lastIndex, machine.match + machine.pace * durationMs);
      const record = members.get(machine.memberId);
      if (record === undefined || record.directoryId !== '') continue;
      const { name, zone } = machine;
      members.put({ ...record, name, zone, directoryId: 'd', protocol: { min: 1, max: 1 } });
    }
  }

  #finishJoint(): boolean {
    if (this.conf.votersOutgoing.length === 0) return true;
    if (this.slack < 0) return false;
    this.#apply(LEAVE_JOINT);
    return true;
  }

  #apply(change: ConfChange): void {
    const next = nextConfState(this.conf, change);
    if (!next.ok) throw new Error(`the configuration cannot be changed: ${next.reason}`);
    this.conf = next.confState;
    this.confIndex = ++this.lastIndex;
    applyChange(change, this.tables, this.conf);
  }

  #propose(change: ConfChange): void {
    const refused = refuseChange(change, this.tables);
    if (refused !== null) throw Object.assign(new Error(refused), { code: 'change-refused', outcome: 'not-applied' });
    const fate = this.fateOf();
    if (fate !== 'leader-lost-before') this.#apply(change);
    if (fate === 'applied') return;
    this.loseLeader();
    throw Object.assign(new Error('the leader is another'), { code: 'lost', outcome: 'unknown' });
  }

  #fakeMember(): Member {
    const cluster = this;
    const node = Object.assign(new EventEmitter(), {
      isLeader: true,
      readBarrier: async () => {
        if (!cluster.isLed) throw new Error('timeout');
      },
      status: () => cluster.#status(),
      changeMembership: async (change: ConfChange) => cluster.#propose(change),
      transferLeadership: async (to: number | 'any') => {
        const { voters } = cluster.conf;
        const next = to === 'any' ? voters.find((id) => id !== cluster.leaderId && cluster.answers(id)) : to;
        if (next === undefined || !cluster.answers(next)) throw new Error('nobody to hand over to');
        cluster.#lead(next);
      },
    });
    const member = {
      ...{ config: CONFIG, logger: SILENT, state: Object.assign(this.tables, { version: 1 }), node },
      get id() {
        return cluster.leaderId;
      },
      propose: async <Request extends object>(command: Command<Request>, request: Request) =>
        // Encoded and decoded as in the log, so that no object is shared with the proposer.
        command.apply(command.codec.decode(command.codec.encode(request)), cluster.tables as AppliedState, {
          index: 0,
          term: cluster.term,
        }),
    };
    return member as unknown as Member;
  }

  #status() {
    // Field by field, which is many times faster; the peers only for those that look at them.
    const cluster = this;
    return {
      term: this.term,
      confIndex: this.confIndex,
      lastIndex: this.lastIndex,
      leader: this.leaderId,
      transferee: 0,
      committedInTerm: this.committedInTerm,
      confState: this.conf,
      recovering: null,
      get peers() {
        return cluster.#peers();
      },
    };
  }

  #peers(): object[] {
    // While an action is carried out, those that answer have the time to follow.
    if (this.#acting) return [];
    const { lastIndex, nowMs } = this;
    return this.tables.members.list().flatMap(({ id }) => {
      const machine = this.standbyFromConfig(id);
      if (id === this.leaderId || machine === undefined) return [];
      const { match, heardAtMs } = machine;
      const state = !machine.answers(id, nowMs) ? 'probe' : lastIndex - match > 5_000 ? 'snapshot' : 'replicate';
      const answeredMs = heardAtMs === null ? null : nowMs - heardAtMs;
      return [{ id, answeredMs, state, match, snapshot: null, recovering: false }];
    });
  }
}
