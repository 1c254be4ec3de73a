/** The leader's automation, its standbys, and the changes that it would propose. */

export type { Automation } from '../ladder/automation.js';
export { roleOf } from '../ladder/cluster-view.js';
export type { LoggedDecision, PlanStats } from '../ladder/decision-log.js';
export { answeredWithin } from '../ladder/fresh-view.js';
export { RefusedChange } from '../ladder/member-commands.js';
export { type NewMember, operatorChange } from '../ladder/operator-change.js';
export { plannedChange } from '../ladder/planned-change.js';
export { type ReplicaSet, replicasOf } from '../ladder/replica-set.js';
export { Registrar } from '../registry/registrar.js';
