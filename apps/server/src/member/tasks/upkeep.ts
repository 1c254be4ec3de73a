/** The tasks by which a member checks its own health, and keeps its record in the cluster up to date. */
import { type MemberRejection, rejectionByState } from '../../peers/rejection.js';
import { OwnHealth } from '../health/own-health.js';
import type { Member } from '../member.js';
import type { OpenMember } from '../open/open-member.js';
import { followClusterVersion } from './directory-format.js';
import { publishMemoryLimit } from './memory-notice.js';
import { PublishLoop } from './publish-loop.js';
import type { Tasks } from './tasks.js';

interface UpkeepDeps {
  readonly member: Member;
  readonly opened: OpenMember;
  readonly tasks: Tasks;
}

export function startUpkeep(
  { member, opened, tasks }: UpkeepDeps,
  onRejected: (why: MemberRejection) => void,
): Pick<PublishLoop, 'joined'> {
  const { id, node, state, logger } = member;
  const { directoryId, life, log, files } = opened;
  const directory = { id: directoryId, life, version: log.format };
  tasks.add(new OwnHealth(member, opened, files.disk));
  const publish = tasks.add(new PublishLoop(member, directory, logger, () => onRejected('other-directory')));
  publishMemoryLimit(member, tasks);
  tasks.add({ stop: followClusterVersion(member, log) });
  node.on('leader-change', () => publish.poke());
  state.on('installed', () => logger.info({ index: state.durable.index }, 'took over a snapshot from a peer'));
  state.on('members', () => {
    publish.poke();
    const why = rejectionByState(id, life, state);
    if (why !== null) onRejected(why);
  });
  return publish;
}
