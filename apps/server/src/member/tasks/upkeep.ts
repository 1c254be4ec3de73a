/** The tasks by which a member checks its own health, and keeps its record in the cluster up to date. */
import {
  type MemberRejection,
  OwnHealth,
  type PublishLoop,
  publishMember,
  type WatchedStorage,
} from '@understudy/cluster/internal';
import type { Member } from '../member.js';
import type { OpenMember } from '../open/open-member.js';
import { followClusterVersion } from './directory-format.js';
import { publishMemoryLimit } from './memory-notice.js';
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
  const { node, state, logger, diskFull } = member;
  const { log, files, disk: timings } = opened;
  const storage: WatchedStorage = {
    log,
    disk: files.disk,
    isFull: diskFull,
    logProgress: () => timings.walBytes,
    state: { isWriting: () => node.isFlushing, progress: () => timings.stateFlushes },
    onWritable: (writable) => {
      timings.writable = writable;
    },
  };
  tasks.add(new OwnHealth(member, storage));
  const publish = tasks.add(publishMember(member, opened, onRejected));
  publishMemoryLimit(member, tasks);
  tasks.add({ stop: followClusterVersion(member, opened) });
  state.on('installed', () => logger.info({ index: state.durable.index }, 'took over a snapshot from a peer'));
  return publish;
}
