/** Member 1 of cluster 12, on a fake clock. Its state is real. Its node leads, commits at once, and obeys the test. */
import { EventEmitter } from 'node:events';
import type { PolicySettings } from '@understudy/membership';
import { type ConfChange, ConfChangeType, isJoint, LEAVE_JOINT, memberIds, nextConfState } from '@understudy/raft-core';
import type { PeerProgress, RaftNodeStatus } from '@understudy/raft-node';
import { MemoryDisk } from '@understudy/store/testing';
import { assert, vi } from 'vitest';
import { toClusterError } from '../src/channel/to-cluster-error.js';
import { changeOf } from '../src/ladder/planned-change.js';
import type { LocalMember } from '../src/member/local-member.js';
import { type MemberRecord, newMemberRecord } from '../src/records/member-record.js';
import { DEFAULT_ADVICE } from '../src/runtime/advice.js';
import { ClusterStateMachine } from '../src/state/cluster-state-machine.js';
import { encodeEntry } from '../src/state/entries.js';
import { refuseChange } from '../src/tables/conf-changes.js';
import { type TableCommand, type TableOutcome, tableCommands } from '../src/tables/table-commands.js';
import { useFakeClock } from './fake-clock.js';
import { spyLogger } from './fixtures.js';
import { Words } from './machines.js';

export const PROTOCOL = { min: 1, max: 9 };

class ScriptedNode extends EventEmitter {
  readonly id = 1;
  leader = 1;
  term = 3;
  fault = 0;
  appliedIndex = 9000;
  /** How each member differs from a healthy one, by id. */
  peers: Record<number, Partial<PeerProgress>> = {};
  /** How the status differs from that of an established leader. */
  own: Partial<RaftNodeStatus> = {};
  readBarrier: () => Promise<void> = vi.fn(async () => undefined);
  transferLeadership: (to: number | 'any') => Promise<void> = vi.fn(async () => undefined);
  readonly #state: ClusterStateMachine;
  #round = 0;

  constructor(state: ClusterStateMachine) {
    super();
    this.#state = state;
    setInterval(() => this.emit('tick'), 100);
  }

  get isLeader(): boolean {
    return this.leader === this.id;
  }

  elect(leader: number): void {
    this.leader = leader;
    this.term += 1;
    this.emit('leader-change');
  }

  prioritizeLearners(): void {}

  rollCall(): number {
    return ++this.#round;
  }

  reportFault(fault: number): void {
    this.fault = fault;
  }

  status(): object {
    const { confState, index: confIndex } = this.#state.applied;
    const healthy = { answeredMs: 0, state: 'replicate', match: 9000, recovering: false, behindMs: 0 };
    const peers = memberIds(confState).map((id) => ({
      id,
      isLearner: confState.learners.includes(id),
      ...healthy,
      // A member whose last answer has an age is not answering.
      answeredRound: this.peers[id]?.answeredMs === undefined || this.peers[id].answeredMs === 0 ? this.#round : 0,
      ...this.peers[id],
    }));
    const log = { lastIndex: 9000, commit: performance.now(), committedInTerm: true, recovering: null };
    const role = { id: this.id, leader: this.leader, term: this.term, transferee: 0 };
    return { ...role, ...log, confState, confIndex, peers, loopLagMs: 0, uncommittedMs: 0, ...this.own };
  }

  remove(nodeId: number): Promise<void> {
    return this.changeMembership(changeOf([{ type: ConfChangeType.RemoveNode, nodeId }], { members: [] }));
  }

  async changeMembership(change: ConfChange): Promise<void> {
    const next = nextConfState(this.#state.confState, change);
    assert(next.ok && refuseChange(change, this.#state) === null, 'the change is invalid');
    const { confState } = next;
    this.#state.applyConfChange(change, { index: this.#state.applied.index + 1, term: this.term, confState });
    this.emit('conf-change');
    if (isJoint(confState)) await this.changeMembership(LEAVE_JOINT);
  }
}

export function recordOf(id: number, more: Partial<MemberRecord> = {}): MemberRecord {
  const published = { name: `n${id}`, directoryId: `d${id}`, protocol: PROTOCOL, life: { bootCount: 1, lifeId: id } };
  return newMemberRecord({ id, peerUrls: [`http://n${id}:2380`], ...published, ...more });
}

export interface Script extends Partial<Pick<LocalMember, 'secrets' | 'requiresAuthentication'>> {
  /** Default 3. Their ids begin at 1. */
  readonly voters?: number;
  readonly learners?: readonly MemberRecord[];
  readonly policy?: PolicySettings;
}

export async function scriptedMember({ voters = 3, learners = [], policy = {}, ...trust }: Script = {}) {
  const state = await ClusterStateMachine.open(() => new Words(), '/state', new MemoryDisk());
  useFakeClock();
  const node = new ScriptedNode(state);
  const add = (type: ConfChangeType, record: MemberRecord) =>
    node.changeMembership(changeOf([{ type, nodeId: record.id }], { members: [record] }));
  for (let id = 1; id <= voters; id++) await add(ConfChangeType.AddNode, recordOf(id));
  for (const record of learners) await add(ConfChangeType.AddLearnerNode, record);
  const member: LocalMember = {
    ...{ id: 1, clusterId: 12, state, logger: spyLogger(), advice: DEFAULT_ADVICE, convertError: toClusterError },
    ...{ secrets: [], requiresAuthentication: false, ...trust },
    node: node as never,
    config: {
      ...{ name: 'n1', zone: '', dataDir: '/data', advertiseClientUrls: [], strictReconfigCheck: true },
      ...{ heartbeatIntervalMs: 100, electionTimeoutMs: 1000, snapshotCount: 1000, catchUpEntries: 500 },
      ...{ policySettings: policy, clusterVersionDelayMs: 3_600_000, maxClusterVersion: 5 },
    },
    header: () => ({ clusterId: 12, memberId: 1, raftTerm: node.term, revision: 0 }),
    publishedCode: () => ({}),
    changeTable: async (name, request) => {
      const { kind, codec }: TableCommand = tableCommands[name];
      return state.apply({ term: node.term, data: encodeEntry(kind, codec.encode(request)) } as never) as TableOutcome;
    },
  };
  return { member, node, state };
}
