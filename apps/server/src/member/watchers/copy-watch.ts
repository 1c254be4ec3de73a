/** Repeats the check of an only voter while it runs: the real cluster may have been unreachable at its start. */
import type { ClusterReport } from '@understudy/state-machine';
import type { CopyCheck } from '../../bootstrap/copy-check.js';
import type { Config } from '../../config/config.js';
import type { Logger } from '../../telemetry/logger.js';
import type { OpenMember } from '../open/open-member.js';
import { repeat } from '../repeat.js';

/** The time between two checks, in election timeouts. */
const CHECK_TIMEOUTS = 3;

export interface CopyWatchDeps {
  readonly node: OpenMember['node'];
  readonly copyCheck: CopyCheck;
  readonly logger: Logger;
  readonly onCopy: (cluster: ClusterReport, reason: string) => void;
}

/** Returns a function that stops the watch. */
export function watchForCopy({ node, copyCheck, logger, onCopy }: CopyWatchDeps, config: Config): () => void {
  let isChecking = false;
  let logged = '';
  const check = async (): Promise<void> => {
    const answers = await copyCheck.probe();
    if (answers.reports.length === 0) return;
    // A learner may have applied its promotion before this member has.
    await node.readBarrier({ timeoutMs: config.electionTimeoutMs });
    if (!copyCheck.isSoleVoter) return;
    const decision = copyCheck.decide(answers, node.status().confIndex);
    if (decision.kind === 'standby' && decision.cluster !== null && decision.reason !== undefined) {
      onCopy(decision.cluster, decision.reason);
    } else if (decision.kind === 'refuse' && decision.error.message !== logged) {
      logged = decision.error.message;
      logger.error({ code: 'second-leader' }, logged);
    }
  };
  return repeat({ node, config }, CHECK_TIMEOUTS * config.electionTimeoutMs, () => {
    if (isChecking || !copyCheck.isSoleVoter) return;
    isChecking = true;
    check()
      .catch((err: unknown) => logger.debug({ err }, 'could not check for a second leader'))
      .finally(() => {
        isChecking = false;
      });
  });
}
