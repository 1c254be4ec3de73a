/**
 * Searches a typed state, a little at each heartbeat, for a value that a restart would change. A transaction stores none, so
 * the search runs after a start, after a failed save, and after commands that were no transactions. It is repeated until the
 * value is gone.
 */

import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import { type Flaw, FlawSearch, isHarmful } from '../state/typed/plain-data.js';

const VALUES_PER_STEP = 500;
/** The share of each heartbeat interval that the search may take. */
const MAX_SHARE = 0.03;
/** In a busy collection, each search finds another path. Each new text costs an entry and a save. */
const KEPT_MS = 10_000;

export class FlawWatch {
  readonly #state: ClusterStateMachine;
  readonly #sliceMs: number;
  #found: Flaw | null = null;
  #foundAtMs = 0;
  #search: FlawSearch | null = null;
  /** The state's `changedIndex` when the latest search began; -1 if the state was replaced since. */
  #searchedIndex = -1;

  constructor(state: ClusterStateMachine, heartbeatIntervalMs: number) {
    this.#state = state;
    this.#sliceMs = MAX_SHARE * heartbeatIntervalMs;
    state.on('replaced', () => {
      this.#search = null;
      this.#searchedIndex = -1;
    });
  }

  /** What this member publishes, since the leader may have lost the value in its own restart. */
  get flaw(): { readonly text: string; readonly isHarmful: boolean } | undefined {
    const found = this.#found;
    if (!this.#state.saves.isUnsavable) return found ? { text: found.text, isHarmful: isHarmful(found) } : undefined;
    const cause = found?.text ?? 'the last save has found a value that is not plain data, or nests too deeply';
    return { text: `${cause}. Meanwhile the log grows, and no backup or new member gets the state`, isHarmful: true };
  }

  tick(): void {
    const { typed, changedIndex, uncheckedIndex, saves } = this.#state;
    const dueIndex = this.#found !== null || saves.isUnsavable ? changedIndex : uncheckedIndex;
    if (typed === null || (this.#search === null && dueIndex <= this.#searchedIndex)) return;
    if (this.#search === null) this.#searchedIndex = changedIndex;
    this.#search ??= new FlawSearch(typed.data, 'state');
    const search = this.#search;
    const isComplete = this.#advance(search);
    if (isComplete || this.#found === null) this.#note(search.flaw);
    if (isComplete) this.#search = null;
  }

  #note(flaw: Flaw | null): void {
    if (flaw?.loss === this.#found?.loss && performance.now() - this.#foundAtMs < KEPT_MS) return;
    this.#found = flaw;
    this.#foundAtMs = performance.now();
  }

  #advance(search: FlawSearch): boolean {
    const untilMs = performance.now() + this.#sliceMs;
    try {
      while (!search.walk.advance(VALUES_PER_STEP)) if (performance.now() >= untilMs) return false;
    } catch (error) {
      search.flaw = { loss: 'everything', text: `a getter near ${search.walk.path} has thrown ${String(error)}` };
    }
    return true;
  }
}
