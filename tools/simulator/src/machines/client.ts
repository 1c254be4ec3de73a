/** The public API of a machine, over any transport. */
import type { MethodDescriptor } from '@understudy/protocol';
import type { Machine } from './machine.js';

export interface Client {
  /** Resolves with null if the call fails or times out. */
  call<Input extends object, Output extends object>(
    machine: Machine,
    method: MethodDescriptor<Input, Output>,
    fields?: Partial<Input>,
  ): Promise<Output | null>;
}
