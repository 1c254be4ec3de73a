/**
 * Decides which values are read only for the response of one request. The state does not depend on them, so a write is
 * applied alike if they are damaged, if they do not fit into memory, or if nobody waits for them.
 */
import { isDamagedRecord } from '../contracts/mvcc-error.js';

/** The memory that a response may take. */
export interface Allowance {
  /** Asked before more is read for the response. After false, nothing more is read, and the response is incomplete. */
  take(bytes: number): boolean;
}

/** For a write whose response nobody waits for. */
export const NO_RESPONSE: Allowance = { take: () => false };

export class Omissions {
  /** The response is useless, so nothing more has to be read for it. */
  any = false;

  constructor(
    /** See the option `omitDamagedValues`. */
    private readonly mayOmitDamaged: boolean,
    private readonly allowance?: Allowance,
  ) {}

  /** Whether the response gets so many more bytes. */
  admits(bytes: number): boolean {
    this.any ||= this.allowance?.take(bytes) === false;
    return !this.any;
  }

  /** Takes the error of a read for the response, and throws it unless the value may be omitted. */
  add(error: unknown): void {
    if (!this.mayOmitDamaged || !isDamagedRecord(error)) throw error;
    this.any = true;
  }

  mark<const Response extends object>(response: Response): Response {
    return this.any ? { ...response, isIncomplete: true } : response;
  }
}
