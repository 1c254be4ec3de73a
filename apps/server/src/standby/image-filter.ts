/**
 * Recognises the reports of an image of an only voter. Such an image has the right ids and elects itself, but it lacks
 * entries that this standby has seen. It may catch up by index later, so its incarnation is remembered.
 */
import { sameUrls } from '@understudy/data-dir';
import type { ClusterReport } from '@understudy/state-machine';
import { hasGrownSince, soleVoterIndex } from '../peers/own-cluster.js';

export const IMAGE_FOUND =
  'the only voter that answers runs on an older copy of the data, and gets no clients; if the original is gone for good, restart this machine with an empty data directory';

export class ImageFilter {
  readonly #incarnations = new Set<number | undefined>();
  /** Until an image has published its address, its report passes, and replaces the known one with a lower index. */
  #highestIndex = 0;

  /** A leader has accepted this standby, so its index is the one that counts. */
  registered(): void {
    this.#highestIndex = 0;
  }

  isImage(known: ClusterReport, report: ClusterReport): boolean {
    this.#highestIndex = Math.max(this.#highestIndex, known.appliedIndex);
    const index = soleVoterIndex(report);
    const voter = report.members.find(({ isLearner }) => !isLearner);
    if (report.clusterId !== known.clusterId || index === null || voter === undefined) return false;
    if (hasGrownSince(known, index)) return true;
    // At its known address, a voter that is behind replays its log, or was restored there on purpose.
    if (known.members.some(({ id, clientUrls }) => id === voter.id && sameUrls(clientUrls, voter.clientUrls)))
      return false;
    if (index < this.#highestIndex && voter.life) this.#incarnations.add(voter.life.lifeId);
    return this.#incarnations.has(voter.life?.lifeId);
  }
}
