/**
 * The reports and samples of all members, as this one has collected them. It asks each member itself, not through the
 * leader, so without a quorum it also knows who is still there.
 */

import { isLearner } from '@understudy/cluster/internal/tables';
import {
  type MemberReport,
  type MemberSample,
  type MemberSeries,
  ObserverService,
  type ReportRequest,
  type ReportResponse,
} from '@understudy/protocol';
import type { LeaderCalls } from '../../dispatch/leader-calls.js';
import type { Member } from '../../member/member.js';
import { SAMPLES_KEPT } from './sampler.js';

const MIN_ANSWER_MS = 1000;
/** Each member is asked at most so often: a little less than the interval of the feed. */
const AGAIN_MS = 800;
/** The most members whose series are sent, so that a message stays small. */
const MAX_SERIES = 12;

class Contact {
  /** Whether the last completed request was answered; undefined before the first. */
  answers: boolean | undefined;
  answeredAtMs: number | null = null;
  askedAtMs = Number.NEGATIVE_INFINITY;
  asking: Promise<void> | null = null;
  report: MemberReport | undefined;
  samples: MemberSample[] = [];
}

export class MemberReports {
  readonly #member: Member;
  readonly #peers: LeaderCalls;
  readonly #own: (request: ReportRequest) => Promise<ReportResponse>;
  /** The contacts with the current members: this one, the voters, then the rest. */
  #contacts = new Map<number, Contact>();

  constructor(member: Member, peers: LeaderCalls, own: (request: ReportRequest) => Promise<ReportResponse>) {
    this.#member = member;
    this.#peers = peers;
    this.#own = own;
  }

  /** Resolves when all have answered or failed to, except those that had failed before. Never rejects. */
  async ask(): Promise<void> {
    const { id: own, state } = this.#member;
    const rank = (id: number): number => (id === own ? 0 : isLearner(state.confState, id) ? 2 : 1);
    const ids = new Set([own, ...state.members.list().map(({ id }) => id)].sort((a, b) => rank(a) - rank(b)));
    this.#contacts = new Map([...ids].map((id) => [id, this.#contacts.get(id) ?? new Contact()]));
    const asking = [...this.#contacts].map(([id, contact], place) => {
      if (performance.now() - contact.askedAtMs >= AGAIN_MS)
        contact.asking ??= this.#ask(id, contact, place < MAX_SERIES);
      return contact.answers === false ? null : contact.asking;
    });
    await Promise.all(asking);
  }

  /** Nobody is asked for a while, so it is no longer known who answers. */
  pause(): void {
    for (const contact of this.#contacts.values()) {
      contact.answers = undefined;
      contact.askedAtMs = Number.NEGATIVE_INFINITY;
    }
  }

  /** `silentMs` is 0 if the member answers, or has never answered. */
  contactWith(id: number): { answers: boolean; silentMs: number; lastIndex: number } {
    const { answers = false, answeredAtMs = null, report } = this.#contacts.get(id) ?? {};
    const silentMs = answers || answeredAtMs === null ? 0 : ageOf(answeredAtMs);
    return { answers, silentMs, lastIndex: report?.lastIndex ?? 0 };
  }

  list(): MemberReport[] {
    return [...this.#contacts.values()].flatMap(({ report, answeredAtMs }) =>
      report === undefined ? [] : [{ ...report, ageMs: ageOf(answeredAtMs ?? 0) }],
    );
  }

  series(): MemberSeries[] {
    return [...this.#contacts].flatMap(([id, { samples }]) => (samples.length === 0 ? [] : [{ id, samples }]));
  }

  async #ask(id: number, contact: Contact, withSamples: boolean): Promise<void> {
    const samplesAfterMs = withSamples ? (contact.samples.at(-1)?.timeMs ?? 0) : undefined;
    const request = { samplesAfterMs, withState: false };
    const timeoutMs = Math.max(MIN_ANSWER_MS, this.#member.config.electionTimeoutMs);
    contact.askedAtMs = performance.now();
    try {
      const { report, samples } = await (id === this.#member.id
        ? this.#own(request)
        : this.#peers.ask(id, ObserverService.methods.report, request, timeoutMs));
      contact.report = report;
      contact.samples = withSamples ? [...contact.samples, ...samples].slice(-SAMPLES_KEPT) : [];
      contact.answers = true;
      contact.answeredAtMs = performance.now();
    } catch {
      contact.answers = false;
    }
    contact.asking = null;
  }
}

function ageOf(atMs: number): number {
  return Math.round(performance.now() - atMs);
}
