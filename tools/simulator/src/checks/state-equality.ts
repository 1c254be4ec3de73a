/**
 * Every opened state, after a start or from a snapshot, equals the reference's state at its index: every key with its
 * value and revision, and every earlier version that is not compacted. At the end, the members have equal hashes.
 */
import type { Mvcc } from '@understudy/mvcc';
import { keyStates } from '../clients/key-states.js';
import { Violation } from '../violation.js';
import type { Check } from './check.js';
import type { History } from './history.js';
import type { Observed } from './observed.js';

export class StateEquality implements Check {
  readonly name = 'state-equality';
  private readonly hashes = new Map<string, { readonly hash: number; readonly id: number }>();

  constructor(private readonly history: History) {}

  onStateReplaced(process: Observed): void {
    const { id, state } = process;
    if (state === null) return;
    const { mvcc } = state;
    const index = state.appliedIndex;
    const revision = this.history.revisionAt(index);
    if (mvcc.revision !== revision) {
      throw new Violation(
        this.name,
        `member ${id} opens a state at ${index} with revision ${mvcc.revision}, not ${revision}`,
      );
    }
    this.judgeVersions(id, mvcc);
    const { reference } = this.history;
    const found = keyStates(mvcc, '\0', '\0', 0);
    const expected = reference.range('', '', revision);
    const wrong = expected.find(([key, version], i) => {
      const kv = found[i];
      return kv?.key !== key || kv.value !== version.value || kv.modRevision !== version.revision;
    });
    if (wrong === undefined && found.length === expected.length) return;
    const [key, { value }] = wrong ?? ['', { value: null }];
    const what = `${found.length} keys, not the ${expected.length} of the reference; first wrong: ${key}=${value}`;
    throw new Violation(this.name, `member ${id} opens a state at ${index} with ${what}`);
  }

  onEnd(process: Observed): void {
    this.onStateReplaced(process);
    const outcome = process.state?.mvcc.hashKv(0);
    if (outcome?.ok !== true) return;
    const { compactRevision, hash, revision } = outcome;
    // The last operations, such as the expiry of a lease, may be applied on some members and not yet on others.
    const at = `revision ${revision}, compacted at ${compactRevision}`;
    const other = this.hashes.get(at);
    if (other === undefined) this.hashes.set(at, { hash, id: process.id });
    else if (other.hash !== hash)
      throw new Violation(this.name, `members ${other.id} and ${process.id} differ at ${at}`);
  }

  private judgeVersions(id: number, mvcc: Mvcc): void {
    const { reference } = this.history;
    const from = reference.startOf(Math.max(1, mvcc.compactedRevision));
    for (const { key, revision, value } of reference.changes.slice(from, reference.startOf(mvcc.revision + 1))) {
      const found = keyStates(mvcc, key, '', revision)[0]?.value ?? null;
      if (found === value) continue;
      throw new Violation(this.name, `member ${id} opens a state with ${key}=${found}@${revision}, not ${value}`);
    }
  }
}
