/** For the simulator, which starts whole servers on virtual time. It may change in any release. */

export { WsTransport } from '@understudy/transport-ws';
export { bootstrapFromBackup } from '../bootstrap/sources/backup.js';
export { isServedByLearner } from '../dispatch/learner-methods.js';
export { clientTargets } from '../forwarding/client-target.js';
export type { OpenMember } from '../member/open/open-member.js';
export type { OpenServices } from '../modes/open-services.js';
export type { PeerMode } from '../modes/peer-mode.js';
export type { StandbyMode } from '../modes/standby-mode.js';
