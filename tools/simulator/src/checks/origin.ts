/** Where the history of a run begins. Earlier entries and revisions are compacted, and have left no keys. */
export interface Origin {
  readonly index: number;
  readonly term: number;
  readonly revision: number;
}

export const FOUNDING: Origin = { index: 0, term: 0, revision: 1 };
