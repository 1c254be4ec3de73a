/** The memory for a message that is arriving. Until it is complete, its connection must make progress. */
import type { CallAccount } from './call-account.js';

export class Arrival {
  readonly #account: CallAccount;
  /** What has been taken for the message; 0 between messages. */
  bytes = 0;

  constructor(account: CallAccount) {
    this.#account = account;
  }

  /** To be called for each part of the message, with what all of it is known to need. False if the budget is busy. */
  needs(bytes: number): boolean {
    const { connection } = this.#account;
    if (bytes > this.bytes) {
      if (!this.#account.holdRequest(bytes - this.bytes)) return false;
      if (this.bytes === 0) connection.arriving(1);
      this.bytes = bytes;
    }
    if (this.bytes > 0) connection.progressed();
    return true;
  }

  /** Waits for what `needs` could not take at the beginning of a message. Rejects if the call ends first. */
  async wait(bytes: number): Promise<void> {
    await this.#account.waitForRequest(bytes);
    if (this.bytes === 0) this.#account.connection.arriving(1);
    this.bytes = bytes;
  }

  /** The message is complete, or is given up. Its memory stays with the call. */
  end(): void {
    if (this.bytes > 0) this.#account.connection.arriving(-1);
    this.bytes = 0;
  }
}
