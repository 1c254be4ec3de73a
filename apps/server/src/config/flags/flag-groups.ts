/** All flags, in the order of the help. */

import { BACKUP_FLAGS } from './backup-flags.js';
import { CLIENT_FLAGS } from './client-flags.js';
import { CLUSTER_DIR_FLAGS } from './cluster-dir-flags.js';
import { CLUSTER_FLAGS } from './cluster-flags.js';
import type { FlagGroup } from './flag.js';
import { LADDER_FLAGS } from './ladder-flags.js';
import { MEMBER_FLAGS } from './member-flags.js';
import { SECURITY_FLAGS } from './security-flags.js';
import { STORAGE_FLAGS } from './storage-flags.js';
import { TRACING_FLAGS } from './tracing-flags.js';
import { UPGRADE_FLAGS } from './upgrade-flags.js';

export const FLAG_GROUPS: readonly FlagGroup[] = [
  MEMBER_FLAGS,
  CLUSTER_DIR_FLAGS,
  CLUSTER_FLAGS,
  LADDER_FLAGS,
  STORAGE_FLAGS,
  BACKUP_FLAGS,
  UPGRADE_FLAGS,
  CLIENT_FLAGS,
  SECURITY_FLAGS,
  TRACING_FLAGS,
];
