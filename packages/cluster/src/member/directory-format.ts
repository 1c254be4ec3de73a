/** Once the cluster has raised its version, each member marks its data directory, so that earlier releases stop at it. */

import { repeat } from '../runtime/repeat.js';
import type { LocalMember } from './local-member.js';
import type { ClusterMember } from './start-member.js';

const RETRY_MS = 10_000;

/** Marks the data directory with each cluster version above `firstVersion`, until it is stopped. */
export function followClusterVersion(
  member: LocalMember,
  { log, life }: Pick<ClusterMember, 'log' | 'life'>,
  firstVersion: number,
): { stop(): void } {
  const { state, logger } = member;
  let isStopped = false;
  let isMarking = false;
  const mark = async (): Promise<void> => {
    const { version } = state.ladder;
    if (isStopped || isMarking || version <= Math.max(log.format, firstVersion)) return;
    isMarking = true;
    try {
      await log.raiseFormat(version);
    } catch (error) {
      logger.warn({ err: error }, 'could not mark the data directory with the version of the cluster');
      return;
    } finally {
      isMarking = false;
    }
    // No earlier release has ever opened a directory that this run created.
    const effect = life.bootCount === 1 ? '' : ': earlier releases no longer open this data directory';
    logger.info({ version }, `the cluster has a new version${effect}`);
    // The version may have risen again meanwhile.
    check();
  };
  const check = (): void => void mark();
  state.on('ladder', check);
  const stopRetries = repeat(member, RETRY_MS, check);
  check();
  return {
    stop() {
      isStopped = true;
      stopRetries();
    },
  };
}
