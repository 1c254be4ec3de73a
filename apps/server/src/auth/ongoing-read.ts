/**
 * Checks whether a stream that sends keys may send more. The permission is checked again, before the next event,
 * whenever users, roles or authentication have changed. The events wait until a refusal is confirmed by the leader.
 */
import { KVService } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import type { Access } from './access.js';

/** Sending keys to a caller needs permission to read them. */
export const AUTHORIZED_AS = KVService.methods.range;

export interface OngoingReadDeps {
  readonly access: Access;
  readonly call: Call;
  /** The keys, as a range names them. */
  readonly range: object;
  /** Events that were held back may come again. */
  readonly resume: () => void;
  /** Ends the stream with this error. */
  readonly refuse: (error: unknown) => void;
}

export class OngoingRead {
  readonly #deps: OngoingReadDeps;
  /** The value of `Access.revision` at the last check that permitted the read. */
  #authorizedAt: number;
  #asking = false;

  /** Create it in the same turn in which the read was permitted. */
  constructor(deps: OngoingReadDeps) {
    this.#deps = deps;
    this.#authorizedAt = deps.access.revision;
  }

  /** False if nothing may be sent now; `resume` or `refuse` follows. */
  permitted(): boolean {
    const { revision } = this.#deps.access;
    if (revision === this.#authorizedAt) return true;
    try {
      this.#check();
      return true;
    } catch {
      if (!this.#asking) void this.#ask();
      return false;
    }
  }

  #check(): void {
    const { access, call, range } = this.#deps;
    access.checkOngoing(AUTHORIZED_AS, range, call);
    this.#authorizedAt = access.revision;
  }

  async #ask(): Promise<void> {
    const { access, resume, refuse } = this.#deps;
    this.#asking = true;
    try {
      // Without a leader, the state of this member decides.
      await access.catchUp({ timeoutMs: undefined }).catch(() => undefined);
      this.#check();
    } catch (error) {
      refuse(error);
      return;
    } finally {
      this.#asking = false;
    }
    resume();
  }
}
