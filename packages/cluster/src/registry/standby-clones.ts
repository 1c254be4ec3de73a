/**
 * Tells a clone of a standby from one that has moved. Both report a known registration with other peer URLs, but only
 * beside a clone does the holder of the registration still answer.
 */

import { sameUrls } from '../net/urls.js';
import type { MemberRecord } from '../records/member-record.js';
import type { StandbyReportRecord } from '../records/standby-record.js';
import type { StandbyAdmission } from './standby-admission.js';
import type { StandbyStream } from './standby-stream.js';

/** Well below the time for which the other machine waits for the answer to its report. */
const ANSWER_MS = 2000;

export const CLONE_TEXT = 'another machine has the same registration, so this data directory is a copy';

type Claim = Pick<StandbyReportRecord, 'registration' | 'peerUrls'>;

export interface StandbyClonesDeps {
  readonly members: () => readonly MemberRecord[];
  readonly admission: StandbyAdmission;
  /** The open stream that has this registration. */
  readonly holderOf: (registration: string) => StandbyStream | undefined;
  /** Asks a standby to report at once. */
  readonly prompt: (stream: StandbyStream) => void;
}

export class StandbyClones {
  readonly #deps: StandbyClonesDeps;
  readonly #prompted = new Map<StandbyStream, PromiseWithResolvers<boolean>>();

  constructor(deps: StandbyClonesDeps) {
    this.#deps = deps;
  }

  /** To be called with each valid report. Calls `done` at once, unless the holder has to be asked. */
  check(stream: StandbyStream, report: StandbyReportRecord, done: (isClone: boolean) => void): void {
    this.#prompted.get(stream)?.resolve(true);
    const holder = this.#deps.holderOf(report.registration) ?? stream;
    if (holder !== stream && holder.report !== null && areRivals(holder.report, report))
      void this.#answers(holder).then(done);
    else done(stream.report === null && this.#isTaken(stream, report));
  }

  /** An approval names a registration, so two machines must not wait for it with the same one. */
  #isTaken(stream: StandbyStream, report: StandbyReportRecord): boolean {
    const { members, admission } = this.#deps;
    if (members().some((member) => member.directoryId !== '' && areRivals(member, report))) return true;
    if (admission.trust.trusts(report, stream.evidence)) return false;
    const applicants = admission.trust.applicants(performance.now() - admission.claimMs);
    return applicants.some((applicant) => areRivals(applicant.report, report));
  }

  async #answers(holder: StandbyStream): Promise<boolean> {
    // It has only just connected, and waits for its first answer.
    if (holder.lastSent === null) return true;
    const pending = this.#prompted.get(holder);
    if (pending !== undefined) return pending.promise;
    const answer = Promise.withResolvers<boolean>();
    const timer = setTimeout(() => answer.resolve(false), ANSWER_MS).unref();
    this.#prompted.set(holder, answer);
    this.#deps.prompt(holder);
    return answer.promise.finally(() => {
      clearTimeout(timer);
      this.#prompted.delete(holder);
    });
  }
}

/** Whether two different machines claim one registration. */
function areRivals(one: Claim, other: Claim): boolean {
  return one.registration === other.registration && !sameUrls(one.peerUrls, other.peerUrls);
}
