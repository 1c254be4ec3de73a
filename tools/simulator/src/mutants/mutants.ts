/** The known mistakes that the simulator must find: in the core, the runtime, the log, the state and the fleet. */

import { BACKUP_MUTANTS } from './backup-mutants.js';
import { CLAIMS_MUTANTS } from './claims-mutants.js';
import { CORE_MUTANTS } from './core-mutants.js';
import { CORRUPTION_MUTANTS } from './corruption-mutants.js';
import { FLEET_MUTANTS } from './fleet-mutants.js';
import { GENERATION_MUTANTS } from './generation-mutants.js';
import type { Mutant } from './mutant.js';
import { OPERATION_MUTANTS } from './operation-mutants.js';
import { RECOVERY_MUTANTS } from './recovery-mutants.js';
import { REPLICA_MUTANTS } from './replica-mutants.js';
import { RUNTIME_MUTANTS } from './runtime-mutants.js';
import { SLOWNESS_MUTANTS } from './slowness-mutants.js';
import { STATE_MUTANTS } from './state-mutants.js';
import { WEAR_MUTANTS } from './wear-mutants.js';

export const MUTANTS: readonly Mutant[] = [
  ...CORE_MUTANTS,
  ...RUNTIME_MUTANTS,
  ...RECOVERY_MUTANTS,
  ...STATE_MUTANTS,
  ...FLEET_MUTANTS,
  ...WEAR_MUTANTS,
  ...CORRUPTION_MUTANTS,
  ...CLAIMS_MUTANTS,
  ...BACKUP_MUTANTS,
  ...GENERATION_MUTANTS,
  ...OPERATION_MUTANTS,
  ...SLOWNESS_MUTANTS,
  ...REPLICA_MUTANTS,
];
