import { type Commands, type ReplicaOptions, type StateDefinition, startReplica } from '../../src/index.js';
import { BRISK } from '../bank.js';
import type { Machine } from '../machines.js';

/** Starts or restarts the machine with this code. */
export async function deploy<Data extends object, Functions extends Commands<Data>>(
  machine: Machine,
  state: StateDefinition<Data, Functions>,
  options: Partial<ReplicaOptions> = {},
) {
  await machine.replica?.stop();
  const replica = await startReplica({ ...machine.options, ...BRISK, ...options, state });
  Object.assign(machine, { replica });
  return replica;
}
