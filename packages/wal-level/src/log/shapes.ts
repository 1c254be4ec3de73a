/** One object of each short-lived class on the path of a write. CONTRIBUTING.md says why they must stay alive. */
import { createHash } from 'node:crypto';
import { CHAIN_START, RollingChain } from '../records/chain.js';
import { BatchPlan } from './batch-plan.js';

export function shapes(): readonly object[] {
  return [
    new BatchPlan(Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
    new RollingChain(CHAIN_START),
    // Buffers from native code, such as LevelDB's, have a shape of their own.
    createHash('sha256').digest(),
  ];
}
