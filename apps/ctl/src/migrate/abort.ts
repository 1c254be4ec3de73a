// ctl migrate abort: gives etcd back. The target is told first, so that no cutover can open it afterwards.
import { CtlError, ExitCode } from '../exit-code.js';
import { setFence } from './fence.js';
import { isFenced, type Move, noMove } from './move.js';

export async function abort({ source, target, reporter }: Move): Promise<void> {
  const { status } = target;
  if (status === undefined) throw noMove();
  if (status.phase === 'open') {
    const text = 'this cluster is open, and may have writes that etcd lacks; to roll back, use "ctl snapshot export"';
    throw new CtlError(ExitCode.error, text);
  }
  // If etcd cannot be started again, the proof must still open this cluster.
  if (isFenced(status.phase)) await source.check('; start etcd, and run this command again');
  await target.claim('abort', { clusterId: status.sourceClusterId, revision: 0 }, status.sourceEndpoints);
  if (target.status === undefined) {
    reporter.say('Nothing was copied: etcd is unchanged, and this cluster is empty and serves clients');
    return;
  }
  await source.check('. The migration is aborted; if etcd is fenced, run this command again when it answers');
  await source.use((member) => setFence(member, target, 'lifted'));
  reporter.say('etcd is unchanged, and takes writes');
  reporter.say(
    `This cluster keeps its copy of revision ${target.position.revision}, and refuses clients; "ctl migrate" resumes from there`,
  );
}
