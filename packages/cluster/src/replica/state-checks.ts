/** One member's part in the `Comparison`: it begins rounds as the leader, reports its digest, and acts on the verdict. */

import type { RaftNode } from '@understudy/raft-node';
import { nameById } from '../member/member-name.js';
import type { ClusterMember } from '../member/start-member.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import type { ComparisonStep, Digest } from '../state/comparison.js';
import type { ReplicaState } from '../state/contracts.js';
import { DefinedState } from '../state/define-state.js';
import { encodeComparison } from '../state/entries.js';
import { hashOf } from '../state/values.js';
import type { ReplicaConfig } from './options.js';
import type { StateDifference } from './replica.js';

/** The shorter of these is the time between two rounds, unless digests are slow. */
const ROUND_MS = 10_000;
const ROUND_HEARTBEATS = 100;
/** Digests take at most this share of a member's time. */
const MAX_SHARE = 0.01;

type Member = ClusterMember<ClusterStateMachine, RaftNode>;

export class StateChecks {
  readonly #member: Member;
  readonly #config: ReplicaConfig;
  readonly #warned = new Set<string>();
  #roundAtMs = performance.now();
  #digestMs = 0;
  #loggedText: string | undefined;
  #isHandingOver = false;

  constructor(member: Member, config: ReplicaConfig) {
    this.#member = member;
    this.#config = config;
  }

  /** To be called once the member has caught up: older rounds are over, and would only slow down a replay. */
  takePart(): void {
    this.#member.state.on('compare', (index) => {
      const digest = this.#digest();
      const memberId = this.#member.id;
      if (digest !== null) queueMicrotask(() => this.#propose({ kind: 'report', index, memberId, ...digest }));
    });
  }

  tick(): void {
    const { node, state } = this.#member;
    this.#logVerdict();
    this.#warnIfSlow('saving the state', state.lastSave?.blockedMs ?? 0);
    if (!node.isLeader) return;
    if (state.isOutvoted) void this.#handOver();
    if (!this.#isRoundDue) return;
    this.#roundAtMs = performance.now();
    this.#propose({ kind: 'begin' });
  }

  difference(): StateDifference | null {
    const { state } = this.#member;
    const { differing } = state.comparison;
    if (differing.length === 0) return null;
    const outvoted = differing.filter(({ verdict }) => verdict === 'outvoted');
    const urlsOf = (some: typeof differing): string[] =>
      some.flatMap(({ memberId }) => state.members.get(memberId)?.peerUrls[0] ?? []).sort();
    const namesOf = (some: typeof differing): string =>
      some
        .map(({ memberId }) => nameById(state, memberId))
        .sort()
        .join(', ');
    const agreedIndex = Math.min(...differing.map((one) => one.agreedIndex));
    const isCertain = differing.some(({ verdict }) => verdict !== 'may-differ');
    const since = agreedIndex === 0 ? 'no comparison has found them equal' : `they last agreed at index ${agreedIndex}`;
    const others = differing.length < state.members.list().length ? ' and other members' : '';
    const found = `${isCertain ? 'the state' : 'the result of serialize()'} differs between ${namesOf(differing)}${others}; ${since}`;
    const effect = !isCertain
      ? 'The states may still be equal; give them a digest() to be sure'
      : outvoted.length === 0
        ? 'No majority agrees, so all members go on serving'
        : `A majority agrees, so ${namesOf(outvoted)} must not serve or lead`;
    const text = `${found}. ${effect}. See "Repair a difference" in the reference`;
    return { members: urlsOf(differing), outvoted: urlsOf(outvoted), agreedIndex, isCertain, text };
  }

  get #isRoundDue(): boolean {
    const { readable, comparison, changedIndex, confState, members, lastSave } = this.#member.state;
    if (readable === null || methodOf(readable) === null || confState.votersOutgoing.length > 0) return false;
    // The state may have grown since the last digest.
    const costMs = Math.max(this.#digestMs, methodOf(readable) === 'serialize' ? (lastSave?.blockedMs ?? 0) : 0);
    const usualMs = Math.min(ROUND_MS, ROUND_HEARTBEATS * this.#config.heartbeatIntervalMs);
    if (performance.now() - this.#roundAtMs < Math.max(usualMs, costMs / MAX_SHARE)) return false;
    return members.list().length > 1 && (changedIndex > comparison.index || comparison.isUnsettled);
  }

  /** Null if the state has none. A faulty `digest` must not stop a member that works. */
  #digest(): Digest | null {
    const { readable } = this.#member.state;
    const method = readable && methodOf(readable);
    const beganMs = performance.now();
    this.#roundAtMs = beganMs;
    if (readable === null || method === null) return null;
    try {
      const content = (readable as Record<typeof method, () => unknown>)[method]();
      if (content instanceof Promise) content.catch(() => undefined);
      if (typeof content !== 'string' && !(content instanceof Uint8Array))
        throw new TypeError('it must synchronously return a string or bytes');
      const basis = JSON.stringify([
        this.#config.version,
        readable instanceof DefinedState && hashOf(readable.fields.join()),
      ]);
      return { hash: hashOf(content), isExact: method === 'digest', basis };
    } catch (error) {
      this.#warnOnce(
        'no-digest',
        `this member is not compared with the others, since ${method}() has failed: ${String(error)}`,
      );
      return null;
    } finally {
      this.#digestMs = performance.now() - beganMs;
      this.#warnIfSlow(`${method}()`, this.#digestMs);
    }
  }

  /** If the step is lost, the member takes part in the next round. */
  #propose(step: ComparisonStep): void {
    this.#member.node
      .propose(encodeComparison(step))
      .catch((err: unknown) => this.#config.logger.debug({ err }, 'a step of the comparison was lost'));
  }

  #logVerdict(): void {
    const { state } = this.#member;
    const { logger } = this.#config;
    const difference = this.difference();
    if (difference?.text === this.#loggedText) return;
    this.#loggedText = difference?.text;
    if (difference === null) logger.info('the states of all members agree again');
    else logger[difference.isCertain ? 'error' : 'warn']({ code: 'states-differ' }, difference.text);
    // The verdict must hold after a crash too, and the operator may want to examine this state.
    if (state.isOutvoted) state.flush((error) => error && state.emit('failure', error));
  }

  /** An outvoted member still votes, and may win an election: its log is intact, and the others may need it. */
  async #handOver(): Promise<void> {
    const { node, state } = this.#member;
    const [best] = node
      .status()
      .peers.filter(
        ({ id, isLearner, recentActive, recovering, fault }) =>
          !isLearner && recentActive && !recovering && !fault && !state.comparison.isOutvoted(id),
      )
      .sort((one, other) => other.match - one.match);
    if (best === undefined || this.#isHandingOver) return;
    this.#isHandingOver = true;
    await node
      .transferLeadership(best.id)
      .catch((err: unknown) => this.#config.logger.debug({ err }, 'could not hand over yet'));
    this.#isHandingOver = false;
  }

  #warnIfSlow(work: string, blockedMs: number): void {
    if (blockedMs <= this.#config.electionTimeoutMs / 2) return;
    this.#warnOnce(
      'slow-state',
      `${work} blocked this member for ${Math.round(blockedMs)} ms, which may cause elections; make it faster, or raise electionTimeoutMs`,
    );
  }

  #warnOnce(code: string, text: string): void {
    if (!this.#warned.has(code)) this.#config.logger.warn({ code }, text);
    this.#warned.add(code);
  }
}

function methodOf(state: ReplicaState): 'digest' | 'serialize' | null {
  if (typeof state.digest === 'function') return 'digest';
  return 'commit' in state ? null : 'serialize';
}
