/**
 * What a feature gets to install its handlers and background tasks. Features are installed in any order, so one that
 * uses another's handler looks it up at each call.
 */

import type { Tasks } from '@understudy/cluster/internal/machine';
import type { ServiceTableBuilder } from '@understudy/rpc-server';
import type { AuthDeps } from '../auth/auth-service.js';
import type { Environment } from '../environment.js';
import type { OpenMember } from '../member/open/open-member.js';
import type { LeaderCalls } from './leader-calls.js';

export interface FeatureContext extends AuthDeps {
  /** The member's log, transport and files. */
  readonly opened: OpenMember;
  readonly environment: Environment;
  /** Handlers for clients. */
  readonly table: ServiceTableBuilder;
  /** Handlers for other members, and calls to them. */
  readonly leaderCalls: LeaderCalls;
  readonly tasks: Tasks;
}
