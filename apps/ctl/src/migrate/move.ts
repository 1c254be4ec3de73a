// What the commands of a migration have in common: both clusters, and how a run ends.
import { type Client, ClientError } from '@understudy/client';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import type { Io } from '../io.js';
import type { EtcdAccess } from './etcd-member.js';
import { Reporter } from './reporter.js';
import { Source } from './source.js';
import { Target } from './target.js';

export const BEGIN_AGAIN = 'To begin again, restart this cluster with empty data directories and --await-migration';

export interface MoveRequest {
  readonly io: Io;
  readonly client: Client;
  /** The endpoints of etcd, as given to this command; there may be none. */
  readonly endpoints: readonly string[];
  readonly access: EtcdAccess;
}

export interface Move extends MoveRequest {
  readonly source: Source;
  readonly target: Target;
  readonly reporter: Reporter;
}

/** @throws CtlError, which after an interrupt says where the migration stands */
export async function withMove(request: MoveRequest, run: (move: Move) => Promise<void>): Promise<void> {
  const { io, client, access, endpoints } = request;
  const reporter = new Reporter(io);
  const target = await Target.open(client, reporter, io.interrupted);
  const { phase, revision, nextSub, sourceClusterId, sourceEndpoints } = target.status ?? {};
  const mayChangeSource = phase === 'aborted' && revision === 1 && nextSub === 0 && endpoints.length > 0;
  const [clusterId, stored = []] = mayChangeSource ? [] : [sourceClusterId, sourceEndpoints];
  const source = new Source({ endpoints, stored, access, clusterId, reporter, signal: target.signal });
  try {
    await run({ ...request, source, target, reporter });
  } catch (error) {
    if (!io.interrupted.aborted)
      throw target.signal.aborted && !(error instanceof ClientError) ? target.signal.reason : error;
    const next = isFenced(target.status?.phase)
      ? 'etcd takes no writes until you run "ctl migrate cutover" again, or "ctl migrate abort"'
      : 'the same command resumes';
    throw new CtlError(ExitCode.interrupted, `interrupted at revision ${target.position.revision}; ${next}`);
  } finally {
    await target.release();
  }
}

export function isFenced(phase: string | undefined): boolean {
  return phase === 'fenced' || phase === 'proven';
}

export function noMove(next = 'begin with "ctl migrate --from=URL"'): CtlError {
  return badArgs(`this cluster is not migrating from etcd; ${next}`);
}
