/**
 * Reports to the invariants what the member in a whole server does: writes to its log, messages, turns, and changes of
 * its state. It wraps methods of the server's own objects, and changes neither their results nor their order.
 */
import { ConfChangeType, type ConfState } from '@understudy/raft-core';
import { LongApply, type RaftLog, type Transport } from '@understudy/raft-node';
import { type FrameSink, type NodeCore, prepareStart, readFrame } from '@understudy/raft-node/testing';
import type { ReplicatedState } from '@understudy/state-machine';
import type { Observed } from '../checks/observed.js';
import { detailOf } from './operations.js';
import type { Referee } from './referee.js';

type Core = NodeCore<unknown, unknown>;

const ignore = (): void => {};

export class ObservedMember implements Observed {
  core: Core | null = null;
  readonly seen = { term: 0, commit: 0, applied: 0, leaderTerm: 0 };
  confBefore: ConfState | null = null;
  installing = false;

  constructor(
    private readonly referee: Referee,
    readonly id: number,
    private readonly replicated: ReplicatedState,
    private readonly log: RaftLog,
    transport: Transport,
  ) {
    this.observeSends(transport);
    this.observeApplies();
    this.observeFlushes();
    this.observeInstalls();
  }

  get state(): Observed['state'] {
    const { applied, durable, mvcc } = this.replicated;
    return { mvcc, durable, appliedIndex: applied.index };
  }

  get failure(): Error | null {
    return this.core?.failure ?? null;
  }

  /** To be called before the first turn of the core. `turn` is that of its class. */
  attach(core: Core, turn: Core['turn']): void {
    const { checks } = this.referee;
    this.reportStart();
    this.core = core;
    core.turn = () => {
      this.confBefore = core.confState;
      // Every input is followed by a turn, and nothing leaves the member before that.
      checks.afterEvent(this);
      turn.call(core);
      checks.afterEvent(this);
    };
    const changeMembership = core.changeMembership.bind(core);
    core.changeMembership = (change, timeoutMs, done) => {
      const waiter = changeMembership(change, timeoutMs, done);
      for (const { nodeId, type } of waiter === null ? [] : change.changes) {
        if (type === ConfChangeType.AddNode && core.confState.learners.includes(nodeId)) checks.onPromote(this, nodeId);
      }
      return waiter;
    };
  }

  /** A node keeps its start state private. The log is prepared by now, so the same steps only compute it again. */
  private reportStart(): void {
    const { durable } = this.replicated;
    const stateMachine = { durable, stagedSnapshot: () => null, installSnapshot: ignore, discardStaged: ignore };
    prepareStart({ log: this.log, stateMachine }, null, (error, start) => {
      if (start === null) throw error;
      this.referee.checks.onStart(this, start);
    });
  }

  private observeSends(transport: Transport): void {
    const sink: FrameSink = {
      onMessage: (message) => this.referee.checks.onSend(this, message),
      onCall: ignore,
      onAnswer: ignore,
      onRefusal: ignore,
      onSourceWords: ignore,
    };
    const send = transport.send.bind(transport);
    transport.send = (to, lane, frame) => {
      readFrame(frame, this.id, to, sink);
      return send(to, lane, frame);
    };
  }

  private observeApplies(): void {
    const { checks, operations, versionGate } = this.referee;
    const state = this.replicated;
    const apply = state.apply.bind(state);
    state.apply = (command) => {
      checks.guard(() => versionGate.beforeApply(command, state));
      const result = apply(command);
      if (result instanceof LongApply)
        throw new Error(`the few keys of a life are changed in steps at ${command.index}`);
      const operation = operations.fromCommand(command);
      if (operation === null) return result;
      const ok = 'ok' in result && result.ok;
      checks.onApply(this, command, operation, { ok, revision: state.mvcc.revision, detail: detailOf(result) });
      return result;
    };
  }

  private observeFlushes(): void {
    const state = this.replicated;
    const flush = state.flush.bind(state);
    state.flush = (done) =>
      flush((error, durable) => {
        if (durable !== null) this.referee.checks.onStateDurable(this, durable);
        done(error, durable);
      });
  }

  private observeInstalls(): void {
    const { checks, moments } = this.referee;
    const state = this.replicated;
    const install = state.installSnapshot.bind(state);
    state.installSnapshot = (staged, done) => {
      this.installing = true;
      moments.emit('installs', this.id);
      install(staged, (error) => {
        if (error === null) {
          checks.onStateDurable(this, state.durable);
          checks.onStateReplaced(this);
          moments.emit('installed', this.id);
        }
        this.installing = false;
        done(error);
      });
    };
  }
}
