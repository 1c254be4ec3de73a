/** Running a machine: what a host supplies, and what it reads of a member or a standby. */

export type { Check } from '../identity/survey-loop.js';
export type { MachineHost, MemberHost } from '../machine/host.js';
export { type LeaveAnswer, MemberMode, MemberRejectedError, type MemberStart } from '../machine/member-mode.js';
export type { ClusterChange, ModeEnd } from '../machine/mode.js';
export { Machine, runMachine } from '../machine/run-machine.js';
export type { StandbyMode } from '../machine/standby-mode.js';
export { DiskProbe } from '../member/health/disk-probe.js';
export { ownFault } from '../member/health/faults.js';
export { peerFaults, unconnectedVoters } from '../member/health/peer-faults.js';
export type { IdentityStatus } from '../member/identity/conflict-reports.js';
export { Leadership } from '../member/leadership.js';
export type { IdentityOptions } from '../member/local-machine.js';
export type { LocalMember, TimeLimit } from '../member/local-member.js';
export { nameById, namedMember, nameOf } from '../member/member-name.js';
export { type ClusterMember, memberReport } from '../member/start-member.js';
export { Tasks } from '../member/tasks.js';
export { startReplicaOn } from '../replica/start-replica.js';
export type { Advice } from '../runtime/advice.js';
export { ClusterError } from '../runtime/errors.js';
export { repeat, repeatWithTime } from '../runtime/repeat.js';
export { searchCluster } from '../standby/cluster-search.js';
export type { Find, StandbyMachine } from '../standby/contracts.js';
export type { ConnectToMember } from '../standby/registration-link.js';
export { linkToLeader } from '../standby/registration-link.js';
export { StandbyLoop } from '../standby/standby-loop.js';
export { Comparison } from '../state/comparison.js';
