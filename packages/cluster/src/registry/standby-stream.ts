/** The stream of one machine to this member: what the machine has proved on it, and the instructions that it gets. */

import { type StandbyView, standbyCheckIntervalMs } from '@understudy/membership';
import type { SparePolicy } from '@understudy/membership/internal';
import type { KeptData } from '../identity/set-aside-data.js';
import type { LocalMember } from '../member/local-member.js';
import { newChallenge, provesAny, splitProofs } from '../peers/secret-proof.js';
import { isLearner } from '../records/member-view.js';
import type { StandbyInstruction, StandbyReport } from '../records/standby-messages.js';
import type { StandbyReportRecord } from '../records/standby-record.js';
import type { Evidence } from './standby-trust.js';

export interface InstructionSink {
  send(message: StandbyInstruction): boolean;
  end(error?: unknown): void;
}

/** Whether the host has authenticated the machine on this connection. That may depend on what the machine reports. */
export type Certified = boolean | ((report: StandbyReport) => boolean);

export class StandbyStream {
  /** Whether its code would fail as a member. That changes with the state, before the registry can record it. */
  isOutdated: (() => boolean) | undefined = undefined;
  /** Why the machine could not vote; empty if it could, undefined until it has been inspected. */
  unfit: string | undefined;
  readonly sink: InstructionSink;
  /** Null until a report was admitted. */
  report: StandbyReportRecord | null = null;
  /** From the last report. It is not replicated. */
  keptData: KeptData | null = null;
  /** Likewise. */
  hostReport: Uint8Array | undefined;
  /** The credentials that came with the last report. */
  evidence: Evidence = 'nothing';
  /** The last instruction for a registered standby; null before the first. */
  lastSent: Pick<StandbyInstruction, 'reserved' | 'untrusted'> | null = null;
  readonly #certifies: (report: StandbyReport) => boolean;
  #challenge: Uint8Array | null = null;

  constructor(sink: InstructionSink, certified: Certified) {
    this.sink = sink;
    this.#certifies = typeof certified === 'boolean' ? () => certified : certified;
  }

  /** Sets `evidence` and returns null, or returns the challenge that the machine must answer first. */
  examine(report: StandbyReport, secrets: readonly Uint8Array[]): Uint8Array | null {
    const { proof } = report;
    if (this.#certifies(report)) this.evidence = 'certificate';
    else if (proof === undefined) this.evidence = 'nothing';
    else if (secrets.length === 0) this.evidence = 'unchecked-secret';
    else if (this.#challenge === null) {
      this.#challenge = newChallenge();
      return this.#challenge;
    } else {
      const proofs = [proof, ...splitProofs(report.moreProofs)];
      this.evidence = provesAny(proofs, secrets, this.#challenge, report) ? 'secret' : 'other-secret';
    }
    return null;
  }
}

/** The cluster as it is now, and when to report next. `standby` is undefined if the machine is not registered. */
export function instructionFor(member: LocalMember, policy: SparePolicy, standby?: StandbyView): StandbyInstruction {
  const { state, node, clusterId } = member;
  return {
    header: member.header(),
    clusterId,
    members: state.members.list().map(({ id, name, peerUrls, clientUrls }) => ({
      ...{ id, name, peerUrls: [...peerUrls], clientUrls: [...clientUrls] },
      isLearner: isLearner(state.confState, id),
    })),
    leader: node.leader,
    policy: {
      activeSize: policy.activeSize === 'auto' ? 0 : policy.activeSize,
      syncIntervalMs: policy.standbySyncIntervalMs,
      removeDelayMs: policy.removeDelayMs,
      ...(policy.spareLearners && { spareLearners: true }),
    },
    nextCheckMs:
      standby === undefined
        ? policy.standbySyncIntervalMs
        : standbyCheckIntervalMs(standby, state.standbys.size, policy),
    reserved: standby !== undefined && standby.reservation !== null,
    configIndex: state.applied.index,
    untrusted: standby?.untrusted,
    activation: undefined,
    removal: undefined,
  };
}
