// What the commands of a move have in common: both clusters, and how a run ends.
import type { Client } from '@understudy/client';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import type { Io } from '../io.js';
import type { EtcdAccess } from './etcd-member.js';
import { Reporter } from './reporter.js';
import { Source } from './source.js';
import { Target } from './target.js';

export interface MoveRequest {
  readonly io: Io;
  readonly client: Client;
  /** Of etcd; none: those that the cluster has stored. */
  readonly endpoints: readonly string[];
  readonly access: EtcdAccess;
}

export interface Move extends MoveRequest {
  readonly source: Source;
  readonly target: Target;
  readonly reporter: Reporter;
}

/** @throws CtlError, which after an interrupt says where the move stands */
export async function withMove(request: MoveRequest, run: (move: Move) => Promise<void>): Promise<void> {
  const { io, client, access } = request;
  const reporter = new Reporter(io);
  const target = await Target.open(client, reporter, io.interrupted);
  const endpoints = request.endpoints.length > 0 ? request.endpoints : (target.status?.sourceEndpoints ?? []);
  const clusterId = target.status?.sourceClusterId;
  const source = new Source({ endpoints, access, clusterId, reporter, signal: target.signal });
  try {
    await run({ ...request, endpoints, source, target, reporter });
  } catch (error) {
    if (!io.interrupted.aborted) throw target.signal.aborted ? target.signal.reason : error;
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

export function noMove(): CtlError {
  return badArgs('this cluster is not migrating from etcd; begin with "ctl migrate --from=URL"');
}
