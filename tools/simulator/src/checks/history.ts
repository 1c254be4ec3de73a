/** The results of the committed operations in log order, and the position of each client's operation. */
import type { Operation, OperationResult } from '../state/operation.js';
import { Reference } from '../state/reference.js';
import { Violation } from '../violation.js';
import { FOUNDING, type Origin } from './origin.js';

export interface Carried {
  readonly index: number;
  readonly result: OperationResult;
}

export class History {
  readonly reference: Reference;
  private readonly results = new Map<number, OperationResult>();
  /** By the number of the operation. */
  readonly carried = new Map<number, Carried>();
  /** The reference's revision after each applied index, from the origin on. */
  private readonly revisions: number[];
  /** Called once for each operation, when the first member applies it. */
  readonly listeners: ((operation: Operation, carried: Carried) => void)[] = [];

  constructor(private readonly origin: Origin = FOUNDING) {
    this.reference = new Reference(origin.revision);
    this.revisions = [origin.revision];
  }

  resultAt(index: number): OperationResult | undefined {
    return this.results.get(index);
  }

  apply(index: number, term: number, operation: Operation): OperationResult {
    const at = index - this.origin.index;
    if (at < this.revisions.length) {
      throw new Violation('state-machine-safety', `operation ${operation.op} at ${index} was not applied in order`);
    }
    while (this.revisions.length < at) this.revisions.push(this.reference.revision);
    const result = this.reference.apply(operation, term);
    this.revisions.push(result.revision);
    this.results.set(index, result);
    const twice = this.carried.get(operation.op);
    if (twice !== undefined) {
      const what = `operation ${operation.op} is carried out at ${twice.index} and at ${index}`;
      throw new Violation('acknowledged-writes', what);
    }
    const carried = { index, result };
    this.carried.set(operation.op, carried);
    for (const listener of this.listeners) listener(operation, carried);
    return result;
  }

  /** The revision of the state at `index`. Before the origin, a state is empty. */
  revisionAt(index: number): number {
    return this.revisions[Math.min(index - this.origin.index, this.revisions.length - 1)] ?? FOUNDING.revision;
  }
}
