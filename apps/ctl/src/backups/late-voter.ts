// Voters form one cluster only if they restore the same state. Once the first of them make backups, the same command
// gives another. The store cannot tell that from a deliberate second restore, so ctl warns.
import type { Chain, Restore } from '@understudy/backup';

const RECENT_MS = 24 * 3_600_000;

/** Empty unless the newest timeline may be that of the other voters. `chains` are oldest first. */
export function lateVoterWarning(
  chains: readonly Chain[],
  { timeline }: Pick<Restore, 'timeline'>,
  nowMs: number,
): string[] {
  const at = chains.findIndex((chain) => chain.timeline.number === chains.at(-1)?.timeline.number);
  const [before, first] = [chains[at - 1], chains[at]];
  if (before === undefined || first === undefined) return [];
  const isOfNewest = timeline.number === first.timeline.number;
  const isRaised = first.full.revision > before.lastRevision;
  if (!isOfNewest || !isRaised || nowMs - first.full.timeMs > RECENT_MS) return [];
  return [
    `this directory belongs to a new cluster, which replaces the restored cluster ${first.timeline.clusterId} of timeline ${first.timeline.number}. If that one is lost or given up, there is nothing to do. Only if it still runs and this is one of its voters, delete the directory and repeat the other voters' command with --timeline ${before.timeline.number}`,
  ];
}
