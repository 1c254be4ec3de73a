/** What a program passes to let a cluster with `bootstrap` replace itself: see `step.ts`. */

/** This machine has begun to serve another cluster than before. Ids are hexadecimal. */
export interface GenerationChange {
  readonly clusterId: string;
  readonly formerClusterId: string;
  readonly cause: 'majority-lost' | 'clusters-met';
  /** What the new cluster may lack of the former one's data. */
  readonly lost: 'recent-changes' | 'everything';
}

export interface GenerationOptions {
  /** If false, data is given up only while `isRequested` is true on some machine. */
  readonly isAutomatic: boolean;
  /** An unreachable machine is taken to have stopped when the names of `join` have not listed it for this long. */
  readonly goneAfterMs: number;
  readonly isRequested: () => boolean;
  /** Whether the request lets this cluster give up its data to another that works. Default false. */
  readonly mayYield?: () => boolean;
  /** Called after each survey that finds that a request lacks `mayYield`. */
  readonly onRefused?: (reason: string) => void;
  /** The time to live, in milliseconds, of each lease that the clients of this machine rely on. */
  readonly leases: () => ReadonlyMap<string, number>;
  readonly onChange: (change: GenerationChange) => void;
  /** For a disk that is not the system's. Default: `recoverSurvivor`. */
  readonly recover?: (dataDir: string, raise: { readonly bumpRevision: number }) => Promise<unknown>;
}
