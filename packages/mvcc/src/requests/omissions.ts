/** The damaged values that only the response of one write needs. The state does not depend on them. */
import { isDamagedRecord } from '../contracts/mvcc-error.js';

export class Omissions {
  /** The response is useless, so nothing more has to be read for it. */
  any = false;

  /** See the option `omitDamagedValues`. */
  constructor(private readonly areAllowed: boolean) {}

  /** Takes the error of a read for the response, and throws it unless the value may be omitted. */
  add(error: unknown): void {
    if (!this.areAllowed || !isDamagedRecord(error)) throw error;
    this.any = true;
  }

  mark<const Response extends object>(response: Response): Response {
    return this.any ? { ...response, isIncomplete: true } : response;
  }
}
