/**
 * Finds each member that a server starts, and connects it to the invariants. A server has no option for that, so two
 * methods of `raft-node` are wrapped for the length of a life, like the timers of Node.
 */
import { RaftNode } from '@understudy/raft-node';
import { NodeCore } from '@understudy/raft-node/testing';
import { ReplicatedState } from '@understudy/state-machine';
import { ObservedLog } from '../observed-log.js';
import { ObservedMember } from './observed-member.js';
import type { Referee } from './referee.js';
import type { NodeLimits } from './setup.js';

export class Observer {
  /** The last run of each member, by id. */
  private readonly members = new Map<number, ObservedMember>();

  constructor(
    private readonly referee: Referee,
    private readonly limits: NodeLimits,
  ) {}

  member(id: number): ObservedMember {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`member ${id} has never started`);
    return member;
  }

  async during(run: () => Promise<void>): Promise<void> {
    const { start } = RaftNode;
    const { turn } = NodeCore.prototype;
    const member = (id: number): ObservedMember => this.member(id);
    const { wipedAtMs } = this.referee.losses;
    RaftNode.start = this.observed(start);
    // A node keeps its core private. Only the first turn of a core comes here: `attach` gives it a method of its own.
    NodeCore.prototype.turn = function (): void {
      const { id } = this.status();
      if (wipedAtMs.has(id)) this.turn = turn;
      else member(id).attach(this, turn);
      this.turn();
    };
    try {
      await run();
    } finally {
      RaftNode.start = start;
      NodeCore.prototype.turn = turn;
    }
  }

  private observed(start: typeof RaftNode.start): typeof RaftNode.start {
    const { referee } = this;
    const { checks } = referee;
    return async (deps, options) => {
      const { log, stateMachine, transport } = deps;
      if (!(stateMachine instanceof ReplicatedState)) throw new Error(`member ${options.id} is not in a server`);
      // Nothing of such a process is in the ledger, so an election or a commit that relies on it breaks an invariant.
      if (referee.losses.wipedAtMs.has(options.id)) return start(deps, options);
      const member = new ObservedMember(referee, options.id, stateMachine, log, transport);
      this.members.set(member.id, member);
      checks.onLoaded(member, log);
      checks.onStateReplaced(member);
      const node = await start({ ...deps, log: new ObservedLog(log, member, checks) }, { ...options, ...this.limits });
      node.on('snapshot-installed', () => referee.count('snapshots installed'));
      node.on('recovered', () => {
        referee.count('members recovered');
        checks.onRecovered(member);
      });
      return node;
    };
  }
}
