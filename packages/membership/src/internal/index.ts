/** For the other packages of Understudy. Any release may change these names. */

export { checkReplaceBySpare } from '../commands/replace-check.js';
export { type SizingCommand, sizeAfter } from '../commands/size-change.js';
export { addAsSpare, drainedProblems } from '../diagnosis/drained.js';
export { machineListProblems, machinesLine } from '../diagnosis/machine-list.js';
export { hasNamesake, memberArgument } from '../diagnosis/member-argument.js';
export { zoneProblems } from '../diagnosis/redundancy.js';
export { commandLine, setSize, withCommand } from '../diagnosis/remedy.js';
export { evenVoterProblems, overSizeProblems, sizeChosenBy, underSizeProblems } from '../diagnosis/voter-count.js';
export { lostProblem, sizeProblems, unstartedProblem } from '../diagnosis/waiting.js';
export { urgentLearners } from '../planner/urgent-learners.js';
export { definedSettings, faultOfPolicy, MAX_VOTERS, POLICY_RANGES, type SparePolicy } from '../policy/policy.js';
export { fallsBehind, hasRun, isStarting, stallDueAt } from '../rules/down-time.js';
export { paceOf, staysSlow } from '../rules/pace.js';
export { isInSync } from '../rules/promote-check.js';
