/**
 * The command by which a member says how much memory it has for the state. Applying never looks at the limits: members
 * refuse to propose what would not fit into the smallest one, also while that member is down.
 */
import { memoryLimitCodec } from '../records/memory-limit.js';
import { command } from './command.js';

export const setMemoryLimit = command({
  kind: 61,
  since: 3,
  codec: memoryLimitCodec,
  permission: null,
  needsSpace: 'exempt',
  apply: (limit, { ladder, members }) => ladder.setMemoryLimit(limit, members),
});
