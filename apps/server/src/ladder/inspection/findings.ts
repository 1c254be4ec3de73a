/** What the leader knows of one run of one machine, and when that is due to be checked again. It has no clock. */
import type { Inspection, MachineProfile } from '@understudy/membership';
import type { InspectResponse, MachineSecurity } from '@understudy/protocol';
import type { ProbedLinks } from './probe-links.js';
import type { Timing } from './timing.js';

const NEVER = Number.NEGATIVE_INFINITY;

export class Findings {
  /** Its last answer. */
  report: { readonly atMs: number; readonly profile: MachineProfile; readonly unconnected: number[] } | null = null;
  /** From its last answer; undefined for a standby. */
  security: MachineSecurity | undefined;
  /** Infinite while a question is open. */
  askedAtMs = NEVER;
  /** The last result that counts. */
  probed: Pick<Inspection, 'atMs' | 'links'> | null = null;
  isProbing = false;
  #attempt = { atMs: NEVER, circumstances: '' };
  /** Attempts in a row that were not clean. */
  #failures = 0;

  /** A first failure counts only once a second attempt confirms it: a machine may have been starting, or busy. */
  get isInDoubt(): boolean {
    return this.#failures === 1;
  }

  answered({ profile, unconnected, security }: InspectResponse, atMs: number): void {
    this.security = security;
    if (profile !== undefined) this.report = { atMs, profile, unconnected };
  }

  /** `circumstances` changes whenever a probe could have another result, as with other voters. */
  attempted({ links, isClean }: ProbedLinks, circumstances: string, atMs: number): void {
    this.#attempt = { atMs, circumstances };
    this.#failures = isClean ? 0 : this.#failures + 1;
    if (!this.isInDoubt) this.probed = { atMs, links };
    // A doubtful link is not reported as broken yet, but no longer as verified.
    else if (this.probed !== null) this.probed = { atMs, links: links.filter(({ failure }) => failure === '') };
  }

  /** The last result is confirmed, and was found under these circumstances. */
  isCurrent(circumstances: string): boolean {
    return !this.isInDoubt && this.#attempt.circumstances === circumstances;
  }

  probeDueAtMs(circumstances: string, intervalMs: number, { retryMs, roundMs }: Timing): number {
    const { atMs } = this.#attempt;
    if (this.isProbing) return Number.POSITIVE_INFINITY;
    if (circumstances !== this.#attempt.circumstances) return atMs + retryMs;
    return atMs + (this.#failures === 0 ? intervalMs : Math.min(roundMs, retryMs * 2 ** (this.#failures - 1)));
  }
}
