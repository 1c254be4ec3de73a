/** The released entry points to the bootstrap decision. */

import assert from 'node:assert';
import type { MemberPlan } from '@understudy/cluster/internal/bootstrap';
import {
  type AskMembers,
  planRestart as planFromLog,
  type StandbyInfo,
  type StartPlan,
  type StoredIdentity,
} from '@understudy/cluster/internal/released';
import { ConfigError } from '@understudy/data-dir';
import { askUntilDecided, type RetryDeps } from '../../bootstrap/decide-start.js';
import { otherUrls } from '../../bootstrap/sources/flags.js';
import { completeConfig } from '../../config/config.js';
import type { PublicConfig } from '../../config/public-config.js';
import { identityOptions } from '../../member/identity-options.js';

export interface StartPlanDeps extends RetryDeps {
  readonly ask: AskMembers;
}

/** Plans a start without a log, by `--initial-cluster` or `--join`. `info` is the standby file. Throws ConfigError. */
export async function planStart(
  deps: StartPlanDeps,
  given: PublicConfig,
  info: StandbyInfo | null,
): Promise<StartPlan> {
  const config = completeConfig(given);
  const probe = async () => ({ machines: [], reports: await deps.ask(otherUrls(config)) });
  const decision = await askUntilDecided(deps, probe, { hasLog: false, standby: info, isUnused: false }, config);
  if (decision.kind === 'refuse') throw decision.error;
  assert(
    decision.kind !== 'wait' && decision.kind !== 'reopen',
    `a used directory without a log cannot ${decision.kind}`,
  );
  return decision;
}

/** Plans a start with a log. `known` are the last known members. */
export function planRestart(
  deps: StartPlanDeps,
  config: PublicConfig,
  stored: StoredIdentity,
  known: MemberPlan['contacts'] = [],
): Promise<MemberPlan> {
  return planFromLog((urls) => deps.ask(urls), identityOptions(completeConfig(config)), stored, known).catch(
    (error: unknown) => Promise.reject(ConfigError.from(error)),
  );
}
