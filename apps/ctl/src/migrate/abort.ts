// ctl migrate abort: gives etcd back. The target is told first, so that no cutover can open it afterwards. Every wait has a
// limit, and every failure names the manual way.
import { ClientError } from '@understudy/client';
import { AlarmType } from '@understudy/protocol';
import { withTimeout } from '@understudy/waiting';
import { CtlError, describeError, ExitCode } from '../exit-code.js';
import { hasFence, liftFence, MANUAL_LIFT, refusesWrites } from './fence.js';
import { isFenced, type Move, noMove } from './move.js';
import { PinnedUsers } from './pinned-users.js';
import type { Intent } from './target.js';

/** For each side; enough for an election. */
const PATIENCE_MS = 10_000;

export async function abort(move: Move, { patienceMs = PATIENCE_MS } = {}): Promise<void> {
  const { source, target, reporter } = move;
  const { status } = target;
  if (status === undefined) return liftOrphanedFence(move);
  if (status.phase === 'open') {
    const text = 'this cluster is open, and may have writes that etcd lacks; to roll back, use "ctl snapshot export"';
    throw new CtlError(ExitCode.error, text);
  }
  const origin = { clusterId: status.sourceClusterId, revision: 0, urls: status.sourceEndpoints };
  const claim = (intent: Intent) =>
    withTimeout(target.claim(intent, origin, { force: true }), patienceMs, () => {
      throw unrecorded('it does not answer');
    });
  const reachEtcd = (next: string) =>
    source.check('', patienceMs).catch((error: unknown) => {
      throw new CtlError(ExitCode.error, `${describeError(error)}; ${next}, or ${MANUAL_LIFT}`);
    });
  if (status.phase === 'proven') {
    // This ends a running cutover but keeps its proof, which must still open this cluster if etcd cannot be started again.
    await claim('cutover');
    await reachEtcd('this cluster stays closed. If it is stopped, start etcd; then run this command again');
  }
  await claim('abort');
  if (target.status === undefined) {
    const state = target.isClosed ? 'refuses clients' : 'serves clients: take its endpoints from them now';
    return reporter.say(`Nothing was copied: etcd is unchanged, and this cluster is empty and ${state}`);
  }
  if (status.phase === 'copying' && target.position.revision === 1)
    reporter.say('Nothing was copied: etcd is unchanged');
  else {
    await reachEtcd(
      `the migration is aborted, but etcd ${isFenced(status.phase) ? 'is still' : 'may be'} fenced: run this command again when it answers`,
    );
    await giveBack(move, target.pinnedUsers ? new PinnedUsers(target.pinnedUsers, 'target', reporter) : null);
  }
  reporter.say(
    `This cluster keeps its copy of revision ${target.position.revision}, and refuses clients; "ctl migrate" resumes from there`,
  );
}

/** Adds the steps for a manual abort to the error of a call to the target. */
export function explainAbortFailure(error: unknown): unknown {
  const failure = error instanceof CtlError ? error.cause : error;
  const isOfTarget = failure instanceof ClientError && failure.code !== 'FAILED_PRECONDITION';
  return isOfTarget ? unrecorded(describeError(error)) : error;
}

/** The fence stays: a cluster that cannot be asked may be open. */
function unrecorded(why: string): CtlError {
  const text = `this cluster has not recorded the abort: ${why}. Run this command again when it works. If it is lost and was never opened, end any "ctl migrate cutover", keep its members stopped, and ${MANUAL_LIFT}`;
  return new CtlError(ExitCode.error, text);
}

/** The data directories of the target were emptied during a cutover. */
async function liftOrphanedFence(move: Move): Promise<void> {
  const { source, target, endpoints } = move;
  if (endpoints.length === 0) throw noMove(`if etcd is still fenced, add --from=URL, or ${MANUAL_LIFT}`);
  const member = await source.check(`; if it is fenced, ${MANUAL_LIFT}`);
  if (!(await hasFence(member, target))) throw noMove('etcd is not fenced');
  if (!target.isClosed) {
    const text = `this cluster has no record of the migration, and serves clients, so both sides would accept writes. Restart it with --await-migration and run this command again; or stop it, and ${MANUAL_LIFT}`;
    throw new CtlError(ExitCode.error, text);
  }
  await giveBack(move, null);
}

async function giveBack({ source, target, reporter }: Move, pinned: PinnedUsers | null): Promise<void> {
  const found = { isCorrupt: false, isFull: false };
  const failure = await source.tryOnce(async (member) => {
    await liftFence(member, target);
    found.isCorrupt = await refusesWrites(member);
    found.isFull = (await member.alarms()).some(({ alarm }) => alarm === AlarmType.NOSPACE);
  });
  if (failure !== null)
    throw new CtlError(
      ExitCode.error,
      `${failure}. etcd may still be fenced: run this command again, or ${MANUAL_LIFT}`,
    );
  if (found.isCorrupt) {
    throw new CtlError(
      ExitCode.error,
      'the fence is lifted, but etcd refuses writes for another alarm; see "etcdctl alarm list" and "etcdctl alarm disarm"',
    );
  }
  if (found.isFull) reporter.warn('etcd has the alarm NOSPACE: free some space, and run "etcdctl alarm disarm"');
  const isUnchanged = pinned === null || (await pinned.areUnchangedIn(source));
  reporter.say(isUnchanged ? 'etcd is unchanged, and takes writes' : 'etcd takes writes again');
}
