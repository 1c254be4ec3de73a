/** Repeats the check of an only voter while it runs: the real cluster may have been unreachable at its start. */
import type { ClusterReport } from '@understudy/state-machine';
import { formatId } from '@understudy/state-machine';
import type { CopyCheck } from '../../bootstrap/copy-check.js';
import type { Member } from '../member.js';
import { repeat } from '../repeat.js';

/** The time between two checks, in election timeouts. */
const CHECK_TIMEOUTS = 3;

export interface CopyWatchDeps {
  readonly member: Member;
  readonly copyCheck: CopyCheck;
  readonly onCopy: (cluster: ClusterReport, reason: string) => void;
}

/** Returns a function that stops the watch. */
export function watchForCopy({ member, copyCheck, onCopy }: CopyWatchDeps): () => void {
  const { node, state, config, logger } = member;
  let isChecking = false;
  const findRival = async (): Promise<Member['secondLeader']> => {
    if (!copyCheck.isSoleVoter) return null;
    const answers = await copyCheck.probe();
    if (answers.reports.length === 0) return null;
    // A learner may have applied its promotion before this member has.
    await node.readBarrier({ timeoutMs: config.electionTimeoutMs });
    if (!copyCheck.isSoleVoter) return null;
    const decision = copyCheck.decide(answers, node.status().confIndex);
    if (decision.kind === 'standby' && decision.cluster !== null && decision.reason !== undefined) {
      onCopy(decision.cluster, decision.reason);
    }
    if (decision.kind !== 'refuse') return null;
    const ours = answers.reports.filter(({ clusterId }) => clusterId === formatId(member.clusterId));
    return {
      detail: decision.error.detail ?? '',
      isAhead: ours.some(({ revision = 0 }) => revision > state.mvcc.revision),
    };
  };
  const check = async (): Promise<void> => {
    const rival = await findRival();
    if (rival !== null && member.secondLeader === null) logger.error({ code: 'second-leader' }, rival.detail);
    member.secondLeader = rival;
  };
  return repeat({ node, config }, CHECK_TIMEOUTS * config.electionTimeoutMs, () => {
    if (isChecking) return;
    isChecking = true;
    check()
      .catch((err: unknown) => logger.debug({ err }, 'could not check for a second leader'))
      .finally(() => {
        isChecking = false;
      });
  });
}
