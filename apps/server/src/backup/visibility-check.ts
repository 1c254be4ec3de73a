/**
 * Whether a member sees the backups that another one writes to a `file:` URL. If the directory is on no shared volume,
 * every upload succeeds, and the loss of one machine takes all backups with it. The member looks for the last backup in
 * the cluster's ledger. A network volume may show a new file late, so only a file that stays absent counts.
 */
import type { BackupError, ObjectStore } from '@understudy/backup';

const CHECK_INTERVAL_MS = 5000;
/** How long a file may be absent if this member has never seen any of the cluster's backups. */
const FIRST_GRACE_MS = 40_000;
/** The same once it has. Clients of network volumes commonly cache a directory for up to a minute. */
const GRACE_MS = 120_000;

/** The names of the last good backup, and of the full backup that its chain starts with. */
export interface Expected {
  readonly name: string;
  readonly fullName: string;
}

export class VisibilityCheck {
  readonly #store: Pick<ObjectStore, 'get'>;
  /** The last backup that was found; null if none was. */
  #seen: string | null = null;
  /** A backup that was not found, and the time of the first attempt. Newer ones do not restart its grace. */
  #awaited: { readonly name: string; readonly sinceMs: number } | null = null;
  #unseen: string | undefined;
  #isChecking = false;
  #checkedAtMs = Number.NEGATIVE_INFINITY;

  constructor(store: Pick<ObjectStore, 'get'>) {
    this.#store = store;
  }

  /** The name of a backup that has stayed absent; undefined if there is none, or if that is not known yet. */
  get unseen(): string | undefined {
    return this.#unseen;
  }

  /** Checks if that is due. `expected` is null while there is nothing to look for. Never rejects. */
  async advance(expected: Expected | null): Promise<void> {
    if (this.#isChecking) return;
    if (expected === null) {
      [this.#awaited, this.#unseen] = [null, undefined];
      return;
    }
    if (performance.now() - this.#checkedAtMs < CHECK_INTERVAL_MS) return;
    this.#isChecking = true;
    // A store that fails in another way shows neither that it has the file, nor that it lacks it.
    await this.#check(expected).catch(() => undefined);
    this.#isChecking = false;
    this.#checkedAtMs = performance.now();
  }

  async #check({ name, fullName }: Expected): Promise<void> {
    const startMs = performance.now();
    const awaited = this.#awaited ?? { name, sinceMs: startMs };
    // The retention may have deleted the awaited backup, so the newest one counts too.
    for (const candidate of new Set([awaited.name, name])) {
      if (candidate !== this.#seen && !(await this.#has(candidate))) continue;
      [this.#seen, this.#awaited, this.#unseen] = [candidate, null, undefined];
      return;
    }
    if (this.#seen === null && (await this.#has(fullName))) this.#seen = fullName;
    this.#awaited = awaited;
    if (startMs - awaited.sinceMs < (this.#seen === null ? FIRST_GRACE_MS : GRACE_MS)) return;
    this.#unseen = awaited.name;
    this.#awaited = { name, sinceMs: startMs };
  }

  async #has(name: string): Promise<boolean> {
    try {
      for await (const _chunk of this.#store.get(name)) break;
      return true;
    } catch (error) {
      const { code, reason } = error as BackupError;
      if (code === 'not-found' || code === 'denied' || reason === 'missing') return false;
      throw error;
    }
  }
}
