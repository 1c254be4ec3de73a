/** This copy works with another cluster than before, which may lack data of the former one. */
export interface GenerationEvent {
  /** Most voters were gone for good; or `peers` led to two clusters, and that of this copy has yielded. */
  readonly cause: 'majority-lost' | 'clusters-met';
  /** What may be lost of values, keys and claims of jobs: the changes that no surviving copy had, or all of them. */
  readonly lost: 'recent-changes' | 'everything';
  /** 16 hexadecimal digits, the same on all copies. Clones of one `dir` have the same id before and after. */
  readonly clusterId: string;
  readonly formerClusterId: string;
  /** The same as a sentence, which is also logged as a warning. */
  readonly message: string;
}
