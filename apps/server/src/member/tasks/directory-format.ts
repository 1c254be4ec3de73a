/** Once the cluster has raised its version, each member marks its data directory, so that earlier releases stop at it. */

import { repeat } from '@understudy/cluster/internal/machine';
import type { Member } from '../member.js';
import type { OpenMember } from '../open/open-member.js';

const RETRY_MS = 10_000;

/** Marks the data directory with each new cluster version, until the returned function is called. */
export function followClusterVersion(member: Member, { log, life }: Pick<OpenMember, 'log' | 'life'>): () => void {
  const { state, logger } = member;
  let raising = false;
  const raise = async (): Promise<void> => {
    if (raising || state.ladder.version <= log.format) return;
    raising = true;
    try {
      await log.raiseFormat(state.ladder.version);
      // No earlier release has ever opened a directory that this run created.
      const effect = life.bootCount === 1 ? '' : ': earlier releases no longer open this data directory';
      logger.info({ version: state.version }, `the cluster has a new version${effect}`);
    } catch (error) {
      logger.warn({ err: error }, 'could not mark the data directory with the version of the cluster');
    } finally {
      raising = false;
    }
  };
  const check = (): void => void raise();
  state.on('ladder', check);
  const stop = repeat(member, RETRY_MS, check);
  check();
  return () => {
    state.off('ladder', check);
    stop();
  };
}
