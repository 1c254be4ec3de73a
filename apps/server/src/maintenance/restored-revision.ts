/** The leader of restored members raises their revision. It reads the clock for all of them. */
import { repeat } from '@understudy/cluster/internal/machine';
import { recoveredRevision } from '@understudy/mvcc';
import { commands } from '@understudy/state-machine';
import type { FeatureContext } from '../dispatch/feature.js';
import type { Member } from '../member/member.js';

/** A member without a state may still receive one that awaits the raise, so the task always runs. */
export function installRestoredRevision({ member, tasks }: FeatureContext): void {
  let isProposing = false;
  const check = (): void => {
    if (isProposing || !member.node.isLeader || member.state.ladder.pendingRaise === null) return;
    isProposing = true;
    void raise(member).finally(() => {
      isProposing = false;
    });
  };
  tasks.add({ stop: repeat(member, member.config.heartbeatIntervalMs, check) });
  member.node.on('leader-change', check);
}

async function raise(member: Member): Promise<void> {
  const { state, logger } = member;
  try {
    const revision = recoveredRevision(state.mvcc.revision, state.ladder.pendingRaise ?? {}, Date.now());
    await member.propose(commands.setRestoredRevision, { revision });
    logger.info({ revision: state.mvcc.compactedRevision }, 'the revision of the restored cluster is raised');
  } catch (err) {
    logger.warn({ err }, 'could not raise the revision of the restored cluster yet');
  }
}
