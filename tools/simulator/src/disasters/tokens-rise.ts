/** A restored or recovered cluster issues only revisions above all that clients had seen before, so no token repeats. */
import { formatId } from '@understudy/cluster/internal/tables';
import { Violation } from '../violation.js';
import type { Answer } from './one-store.js';

/** By the id of a restored or recovered cluster: the revision that its writes must exceed. */
type Bounds = ReadonlyMap<string, number>;

export class TokensRise {
  readonly name = 'tokens-rise';
  /** Each change makes a new map, since a request is judged by the one of the time at which it was sent. */
  bounds: Bounds = new Map();
  /** The highest revision at which any cluster has answered. */
  private highest = 0;

  /** To be called before a restore or recovery. Returns the function that takes the id of its cluster. */
  expectSuccessor(): (clusterId: string) => void {
    const { highest } = this;
    return (clusterId) => {
      this.bounds = new Map(this.bounds).set(clusterId, highest);
    };
  }

  answered(bounds: Bounds, { identity, machine, revision }: Answer): void {
    const bound = bounds.get(formatId(identity.clusterId)) ?? 0;
    if (revision <= bound) {
      throw new Violation(this.name, `${machine} answers at revision ${revision}; clients had seen ${bound} before`);
    }
    this.highest = Math.max(this.highest, revision);
  }
}
