/** The last log line and the exit code of the program. Only an unexpected error is logged with its stack. */

import { MemberRejectedError } from '@understudy/cluster/internal/machine';
import { ConfigError, DiskFullError } from '@understudy/data-dir';
import type { ServerEnd } from './running-server.js';
import type { Logger } from './telemetry/logger.js';

const MAJORITY_RECOVERING =
  'this member has lost log entries, or was restored from an old disk snapshot, and too few voters are intact to fetch them from. A restart does not help: stop all members, compare their data directories with "ctl recover DATA-DIR --dry-run", and recover the most recent one; or restore a backup';

/** Returns the exit code. */
export function reportEnd(end: ServerEnd, dataDir: string, logger: Pick<Logger, 'info' | 'fatal'>): number {
  if (end.kind === 'failed') {
    const explanation = explain(end.error);
    if (explanation === undefined)
      logger.fatal({ err: end.error }, 'the server stops: the outcome of its work is unknown');
    else logger.fatal(explanation);
    return 1;
  }
  if (end.handOverFailure === undefined) {
    logger.info(end.reason);
    return 0;
  }
  logger.fatal(
    `this voter could not hand over, and the cluster has no quorum without it. Keep ${dataDir}, which may have the only current copy of the data, and start this machine again. Cause: ${end.handOverFailure}`,
  );
  return 1;
}

function explain(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  if ((error.cause as { code?: string } | undefined)?.code === 'majority-recovering') return MAJORITY_RECOVERING;
  const isExpected = [ConfigError, DiskFullError, MemberRejectedError].some((kind) => error instanceof kind);
  return isExpected ? error.message : undefined;
}
