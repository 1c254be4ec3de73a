// The end of a cutover: has etcd stopped, checks meanwhile that the proof still holds, and opens the target.
import { setTimeout as sleep } from 'node:timers/promises';
import type { MigrationProof } from '@understudy/protocol';
import type { EtcdMember, MemberStatus } from './etcd-member.js';
import { authVersionOf, isSameVersion } from './etcd-tables.js';
import { refusesWrites } from './fence.js';
import type { Move } from './move.js';
import { type OldMembers, startedMembers } from './old-members.js';
import type { PinnedUsers } from './pinned-users.js';
import { runStopCommand } from './stop-command.js';
import { StopEvidence, type StopRules } from './stop-evidence.js';

const POLL_MS = 100;
/** Enough for an election or a stall. Members that are left without a quorum never confirm a proof. */
const CONFIRM_MS = 10_000;

export interface StopOptions extends StopRules {
  /** A shell command that stops every member of etcd. */
  readonly stopCommand?: string | undefined;
  /** The operator says that every member has stopped. */
  readonly etcdStopped?: boolean | undefined;
}

interface HandoverDeps extends Move {
  readonly members: OldMembers;
  readonly proof: MigrationProof;
  readonly pinned: PinnedUsers | null;
}

/** A change of etcd that voids the proof. */
export interface Change {
  readonly what: string;
  readonly isFenceBroken: boolean;
}

export class Handover {
  readonly #deps: HandoverDeps;
  readonly #options: StopOptions;
  readonly #evidence: StopEvidence;
  #change: Change | null = null;
  /** A member has refused a write at the revision of the proof. */
  #isProofConfirmed = false;
  #isStopping = false;
  #stopFailure: Error | null = null;
  /** When a round of probes last allowed the target to open. */
  #stoppedAtMs = Number.NEGATIVE_INFINITY;

  constructor(deps: HandoverDeps, options: StopOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#evidence = new StopEvidence(deps.members.seen, options);
  }

  /** For the proof of an earlier run: once etcd is stopped, nobody can tell whether it has changed since. */
  async checkProof({ wasWatched }: { wasWatched: boolean }): Promise<Change | null> {
    const { members, reporter, proof, target } = this.#deps;
    for (const untilMs = performance.now() + CONFIRM_MS; performance.now() < untilMs;) {
      const probes = await members.probe((member, status) => this.#inspect(member, status));
      if (this.#change !== null || this.#isProofConfirmed) return this.#change;
      if (members.refusal !== null) throw members.refusal;
      if (![...probes.values()].some(({ is }) => is === 'answering' || is === 'listening')) break;
      reporter.waiting('Waiting for etcd to confirm that it is still fenced');
      await sleep(POLL_MS, undefined, { signal: target.signal });
    }
    if (wasWatched) return null;
    reporter.warn(
      `no member of etcd confirms the proof of revision ${proof.revision}. If its alarms were changed since, this cluster may lack later writes`,
    );
    return null;
  }

  /** Resolves with null when the target is open. */
  async run(): Promise<Change | null> {
    const { target } = this.#deps;
    const over = new AbortController();
    const isSafe = async () => performance.now() - this.#stoppedAtMs < POLL_MS || this.#hasStopped();
    try {
      this.#requestStop(AbortSignal.any([over.signal, target.signal]));
      for (;;) {
        if ((await this.#hasStopped()) && (await target.openIf(isSafe))) return null;
        if (this.#change !== null) return this.#change;
        if (this.#stopFailure !== null) throw this.#stopFailure;
        await sleep(POLL_MS, undefined, { signal: target.signal });
      }
    } finally {
      over.abort();
    }
  }

  #requestStop(signal: AbortSignal): void {
    const { reporter, proof } = this.#deps;
    const { stopCommand, etcdStopped } = this.#options;
    const names = proof.members.map(({ name }) => name).join(', ');
    if (etcdStopped === true) this.#evidence.confirm(performance.now());
    else if (stopCommand === undefined) reporter.say(`Stop every member of etcd now: ${names}`);
    else {
      reporter.say(`Stopping every member of etcd with --stop-command: ${names}`);
      this.#isStopping = true;
      void runStopCommand(stopCommand, this.#deps, signal).then((failure) => {
        this.#stopFailure = failure;
        if (failure !== null) return;
        this.#isStopping = false;
        this.#evidence.confirm(performance.now());
      });
    }
  }

  async #hasStopped(): Promise<boolean> {
    const { members, reporter } = this.#deps;
    const beganMs = performance.now();
    const probes = await members.probe((member, status) => this.#inspect(member, status));
    if (this.#change !== null) return false;
    const nowMs = performance.now();
    const obstacles = this.#isStopping ? ['--stop-command is running'] : this.#evidence.observe(probes, nowMs, beganMs);
    if (obstacles.length === 0) this.#stoppedAtMs = nowMs;
    else reporter.waiting(`Waiting for etcd to stop: ${obstacles.join('; ')}`);
    return obstacles.length === 0;
  }

  async #inspect(member: EtcdMember, { revision, leader, isLearner }: MemberStatus): Promise<void> {
    const { proof, pinned } = this.#deps;
    const note = (what: string, isFenceBroken: boolean): void => {
      this.#change ??= { what, isFenceBroken };
    };
    if (revision > proof.revision) return note(`etcd has taken writes, up to revision ${revision}`, true);
    if (leader === 0 || isLearner) return;
    if (!(await refusesWrites(member)))
      return note('the fence of etcd was lifted, or displaced by another alarm', true);
    this.#isProofConfirmed = true;
    const added = (await startedMembers(member)).find(
      ({ name }) => !proof.members.some((known) => known.name === name),
    );
    if (added !== undefined) return note(`${added.name} has joined etcd`, false);
    if (pinned !== null) return pinned.watch(member);
    const version = await authVersionOf(member);
    if (version !== null && !isSameVersion(version, proof)) note("etcd's users or roles have changed", false);
  }
}
