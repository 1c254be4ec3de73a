/**
 * A planted bug: one known mistake, as a change of the source of a package. Each text to replace must be found exactly
 * once, so that a mutant never becomes an unnoticed non-change.
 */
import type { RunKind } from '../runs/kinds.js';

export interface Edit {
  /** From the repository's root. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface Mutant {
  readonly name: string;
  /** A description of the mistake. */
  readonly mistake: string;
  readonly edits: readonly Edit[];
  /** The same mistake for lives, if a server has another state machine than the simulated clusters, or one more guard. */
  readonly serverEdits?: readonly Edit[];
  /** What looks for it, unless lives are asked for; default `clusters`. */
  readonly runs?: RunKind;
}

/** The same mistake, to be found on whole servers. */
export function inLives(mutant: Mutant): Mutant {
  const { runs = 'clusters' } = mutant;
  if (runs !== 'clusters' && runs !== 'lives') return mutant;
  return { ...mutant, edits: mutant.serverEdits ?? mutant.edits, runs: 'lives' };
}
