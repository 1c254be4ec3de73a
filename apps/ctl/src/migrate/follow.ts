// ctl migrate: copies etcd, and follows it until a cutover or an abort takes the migration over.
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { hasFence, MANUAL_LIFT } from './fence.js';
import { Follower } from './follower.js';
import { isFenced, type Move } from './move.js';
import { OldMembers } from './old-members.js';
import { preflight } from './preflight.js';
import { secondsSince } from './reporter.js';

const PROGRESS_MS = 5000;

export async function follow(move: Move, { dryRun = false } = {}): Promise<void> {
  const { source, target, reporter } = move;
  const { phase, summary } = target.status ?? {};
  if (source.urls.length === 0) throw badArgs('migrate needs --from, with the endpoints of the etcd to migrate');
  if (phase === 'open') throw new CtlError(ExitCode.error, `this cluster is open: it has ${summary}`);
  if (isFenced(phase)) throw new CtlError(ExitCode.error, `a cutover has begun: ${summary}`);
  await source.check();
  if (await source.use((member) => hasFence(member, target))) {
    throw new CtlError(
      ExitCode.error,
      `etcd is still fenced; run "ctl migrate abort" with the same flags, or ${MANUAL_LIFT}`,
    );
  }
  await preflight(move, new OldMembers(move), { stage: 'copy', assumedStopped: [], hasStopCommand: false });
  if (dryRun) return reporter.say('The migration can begin; nothing was changed');
  await target.claim('follow', source);
  const resumed = target.position.revision > 1 ? `, resuming after revision ${target.position.revision}` : '';
  reporter.say(`Migrating from etcd ${source.version}, cluster ${source.clusterId}${resumed}`);
  const progress = showProgress(move);
  try {
    await stayInStep(move);
  } catch (error) {
    if (move.io.interrupted.aborted) throw error;
    await target.refresh().catch(() => undefined);
    if (!target.isSuperseded || target.status?.intent === 'follow') throw error;
    reporter.say(target.status?.intent === 'cutover' ? 'The cutover has taken over' : 'The migration was aborted');
  } finally {
    clearInterval(progress);
  }
}

async function stayInStep(move: Move): Promise<void> {
  const { source, target, reporter } = move;
  const beganMs = performance.now();
  const follower = new Follower(move);
  await follower.reach(source.revision);
  await target.step({ phase: 'following' });
  await follower.catchUp();
  const position = `revision ${target.position.revision}, after ${secondsSince(beganMs)}`;
  reporter.say(`In step at ${position}. Leave this running, and finish with "ctl migrate cutover"`);
  await follower.reach(Number.POSITIVE_INFINITY);
}

function showProgress({ source, target, reporter }: Move): NodeJS.Timeout {
  let shown = '';
  return setInterval(() => {
    const { revision } = target.position;
    const ofEtcd = Math.max(revision, source.revision);
    const line = `Revision ${revision} of ${ofEtcd}, ${ofEtcd - revision} behind`;
    if (line !== shown) reporter.say(line);
    shown = line;
  }, PROGRESS_MS);
}
