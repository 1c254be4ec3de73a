/** One member's checks of its state: it runs them, reports what they find, and acts on the verdict of the comparison. */

import type { RaftNode } from '@understudy/raft-node';
import { nameById } from '../member/member-name.js';
import type { ClusterMember } from '../member/start-member.js';
import { whyClonesAreNotPortable } from '../state/clone-format.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import { codeVersionOf } from '../state/deployed-code.js';
import { isBug } from '../state/typed/command-result.js';
import type { Throw } from '../state/typed/defined-state.js';
import { MAX_FIELDS } from '../state/typed/walk.js';
import { DigestRounds } from './digest-rounds.js';
import { FlawWatch } from './flaw-watch.js';
import type { ReplicaConfig } from './options.js';
import type { StateDifference } from './replica.js';

/** A warning, or a bug of one command, is logged at most once in this time. */
const LOG_INTERVAL_MS = 60_000;
const FLAW_REMEDY = 'See "Repair a value that is not plain data" in the reference';

type Member = ClusterMember<ClusterStateMachine, RaftNode>;

export class StateChecks {
  readonly rounds: DigestRounds;
  readonly flaws: FlawWatch;
  readonly #member: Member;
  readonly #config: ReplicaConfig;
  /** When each warning last held, and when each command's bug was last logged. */
  readonly #seenAtMs = new Map<string, number>();
  /** The commands whose undone changes were logged. */
  readonly #undone = new Set<string>();
  readonly #unknownFormat = whyClonesAreNotPortable();
  #loggedText: string | undefined;
  #isHandingOver = false;

  constructor(member: Member, config: ReplicaConfig) {
    this.rounds = new DigestRounds(member, config);
    this.flaws = new FlawWatch(member.state, config.heartbeatIntervalMs);
    this.#member = member;
    this.#config = config;
    if (member.state.typed !== null) member.state.typed.onThrow = (thrown) => this.#logThrow(thrown);
  }

  /** Whether members of different versions certainly differ. */
  get #versionsDiffer(): boolean {
    const { differing } = this.#member.state.comparison;
    return differing.some(({ spansVersions }) => spansVersions) && this.#deployedVersions().length > 1;
  }

  tick(): void {
    const { node, state } = this.#member;
    this.flaws.tick();
    this.rounds.tick();
    this.#logVerdict();
    for (const [code, text] of this.#findings()) {
      if (this.#isNews(code)) this.#config.logger.warn({ code }, text);
      this.#seenAtMs.set(code, performance.now());
    }
    if (node.isLeader && state.isOutvoted) void this.#handOver();
  }

  warnings(): string[] {
    return this.#findings().map(([, text]) => text);
  }

  /** Null unless a restart of one of these members would change what commands do. */
  whyRestartHarms(memberIds: readonly number[]): string | null {
    return this.#flawsOf(memberIds).find(({ isHarmful }) => isHarmful)?.text ?? null;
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
        ? `${this.#versionsDiffer ? 'No member is outvoted' : 'No majority agrees'}, so all members go on serving`
        : `A majority agrees, so ${namesOf(outvoted)} must not serve or lead`;
    const advice = this.#versionsDiffer ? `${this.#adviseRollback()}. ` : '';
    const text = `${found}. ${effect}. ${advice}See "Repair a difference" in the reference`;
    return { members: urlsOf(differing), outvoted: urlsOf(outvoted), agreedIndex, isCertain, text };
  }

  /** The versions of the members' code, the lowest first. */
  #deployedVersions(): number[] {
    const started = this.#member.state.members.list().filter(({ protocol }) => protocol !== null);
    return [...new Set(started.map(codeVersionOf))].sort((one, other) => one - other);
  }

  #adviseRollback(): string {
    const { state } = this.#member;
    const versions = this.#deployedVersions();
    const sides = versions.map((version) => {
      const side = state.members
        .list()
        .filter((member) => member.protocol !== null && codeVersionOf(member) === version);
      const names = side.map(({ id }) => nameById(state, id)).sort();
      return `version ${version} on ${names.join(', ')}`;
    });
    return `The members run ${sides.join(' and ')}. Stop the deploy, and roll back to version ${versions[0]}: first the standbys, and each outvoted member with an empty directory`;
  }

  /** The warnings, each with its code for the log. */
  #findings(): [code: string, text: string][] {
    const { id, state } = this.#member;
    const { electionTimeoutMs } = this.#config;
    const blockedMs = state.saves.last?.blockedMs ?? 0;
    const [flaw] = this.#flawsOf([id, ...state.members.list().map((member) => member.id)]);
    const [skipped] = this.rounds.skipped;
    const texts = {
      [state.saves.isUnsavable ? 'cannot-save' : 'not-plain-data']: flaw?.text,
      'slow-state':
        blockedMs > electionTimeoutMs / 2 &&
        `saving the state blocked this member for ${Math.round(blockedMs)} ms, and causes elections from about ${electionTimeoutMs} ms; raise electionTimeoutMs, or keep less in memory`,
      'no-digest': this.rounds.whyNotCompared(),
      'large-object': skipped && `${skipped} is not compared, since it has over ${MAX_FIELDS} fields; use a Map`,
      'unknown-format': this.#unknownFormat,
    };
    return Object.entries(texts).flatMap(([code, text]) => (text ? [[code, text]] : []));
  }

  #flawsOf(memberIds: readonly number[]): { readonly text: string; readonly isHarmful: boolean }[] {
    const { id: ownId, state } = this.#member;
    return memberIds.flatMap((id) => {
      const flaw = id === ownId ? this.flaws.flaw : state.members.get(id)?.protocol?.app?.flaw;
      return flaw ? { ...flaw, text: `on ${nameById(state, id)}, ${flaw.text}. ${FLAW_REMEDY}` } : [];
    });
  }

  #logThrow({ command, error, wasUndone }: Throw): void {
    const subject = `the command ${command}`;
    if (wasUndone && !this.#undone.has(command)) {
      this.#undone.add(command);
      this.#config.logger.warn(
        { code: 'command-undone', command },
        `${subject} has thrown after it had changed the state, so its changes were undone. To keep them, return a result instead`,
      );
    }
    if (!isBug(error) || !this.#isNews(subject)) return;
    this.#seenAtMs.set(subject, performance.now());
    this.#config.logger.error({ code: 'command-failed', err: error }, `${subject} has thrown a ${error.name}`);
  }

  #isNews(subject: string): boolean {
    return performance.now() - (this.#seenAtMs.get(subject) ?? Number.NEGATIVE_INFINITY) >= LOG_INTERVAL_MS;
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
}
