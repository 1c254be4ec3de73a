// Brings the target up to etcd, from wherever it is: by a watch, or by a snapshot if a watch cannot give what it lacks.
import { CtlError, ExitCode } from '../exit-code.js';
import { ChangeFeed, compactRevisionOf, isCompacted, type Revisions } from './change-feed.js';
import type { EtcdMember } from './etcd-member.js';
import { takeSnapshot } from './etcd-snapshot.js';
import { HistorySender } from './history-sender.js';
import { BEGIN_AGAIN, type Move } from './move.js';
import { copySnapshot } from './snapshot-copy.js';

/** etcd reads all the remaining history again for every thousand revisions that it sends to a watch. */
const MAX_WATCHED_REVISIONS = 100_000;
/** etcd holds the missed history in memory, more than once, before it sends any of it to a watch. */
const MAX_WATCHED_BYTES = 32 * 1024 * 1024;
/** A gap this short is filled by a watch whatever its size, as for any client that reconnects. */
const SHORT_GAP_MS = 10_000;
const CHECK_MS = 1000;
/** The target is in step if it takes no longer to catch up. */
const IN_STEP_MS = 500;
/** The same, once it has stopped gaining on etcd. */
const SLOWLY_IN_STEP_MS = 5000;
/** A watch that reads history from the compacted revision lacks the deletions of that revision. */
const LOSES_DELETIONS = /^3\.(4\.([12]?\d|3[0-3])|5\.(\d|1[0-5]))\b/;

export class Follower {
  readonly #move: Move;
  /** It goes on receiving between two calls. */
  #feed: ChangeFeed | null = null;
  /** etcd's last known compaction revision, and the last one sent to the target. */
  #compacted = 1;
  #sentCompacted = 1;
  #checkedAtMs = 0;
  /** When this ctl, or the one that it takes over from, last followed a watch. */
  #followedAtMs: number;

  constructor(move: Move, { takesOver = false } = {}) {
    this.#move = move;
    this.#followedAtMs = takesOver ? performance.now() : Number.NEGATIVE_INFINITY;
  }

  /** False if etcd is still ahead after `maxMs`. */
  async catchUp(maxMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    let lastMs = Number.POSITIVE_INFINITY;
    for (const untilMs = performance.now() + maxMs; performance.now() < untilMs;) {
      const revision = await this.#move.source.use((member) => member.revision());
      const beganMs = performance.now();
      await this.reach(revision);
      const tookMs = performance.now() - beganMs;
      if (tookMs <= IN_STEP_MS || (tookMs >= lastMs && tookMs <= SLOWLY_IN_STEP_MS)) return true;
      lastMs = tookMs;
    }
    return false;
  }

  /** Resolves when the target has this revision. */
  reach(revision: number): Promise<void> {
    const { source, target } = this.#move;
    return source.use(async (member) => {
      do {
        if (this.#feed?.member !== member) this.#feed = await this.#resume(member);
        if (target.position.revision >= revision || (await this.#follow(this.#feed))) continue;
        this.#feed.close();
        this.#feed = null;
      } while (target.position.revision < revision);
    });
  }

  /** Compacts the target as far as etcd has, if it has that revision. */
  async compact(member: EtcdMember): Promise<void> {
    const { target } = this.#move;
    this.#compacted = await compactRevisionOf(member, this.#compacted);
    this.#checkedAtMs = performance.now();
    if (this.#compacted <= this.#sentCompacted || this.#compacted > target.position.revision) return;
    const sender = new HistorySender(target);
    sender.compactRevision = this.#compacted;
    await sender.finish(0);
    this.#sentCompacted = this.#compacted;
  }

  async #resume(member: EtcdMember): Promise<ChangeFeed> {
    const { target, reporter } = this.#move;
    const [{ revision }, head] = [target.position, await member.revision()];
    if (head < revision) {
      const text = `etcd is at revision ${head}, and this cluster has ${revision} of it: etcd was restored or recreated. ${BEGIN_AGAIN}`;
      throw new CtlError(ExitCode.error, text);
    }
    const isNear = revision > 1 && (await this.#isCheapToWatch(member, head - revision));
    if (isNear && !(await isCompacted(member, revision))) return ChangeFeed.open(member, revision + 1);
    // Before the snapshot, so that no compaction can come between the two.
    const feed = await ChangeFeed.open(member, head + 1);
    const snapshot = await takeSnapshot(member, reporter);
    try {
      const rest = revision === 1 ? '' : `, from revision ${revision + 1} on`;
      reporter.say(`Copying a snapshot of revision ${snapshot.state.revision}${rest}`);
      await copySnapshot(snapshot, target);
    } finally {
      await snapshot.close();
    }
    return feed;
  }

  /** etcd does not tell the size of a range of revisions, so an upper bound decides. */
  async #isCheapToWatch(member: EtcdMember, revisions: number): Promise<boolean> {
    if (revisions > MAX_WATCHED_REVISIONS) return false;
    if (performance.now() - this.#followedAtMs <= SHORT_GAP_MS) return true;
    const { dbSizeInUse } = await member.status();
    return Math.min(dbSizeInUse, revisions * this.#move.target.maxRequestBytes) <= MAX_WATCHED_BYTES;
  }

  /** Passes on what has arrived. False if the watch cannot give the next revision. */
  async #follow(feed: ChangeFeed): Promise<boolean> {
    const { target } = this.#move;
    const arrived = await feed.next(CHECK_MS);
    this.#followedAtMs = performance.now();
    if (arrived.length === 0 && this.#compacted > target.position.revision) return false;
    const sender = new HistorySender(target);
    let whole = target.position.revision;
    let isUnbroken = true;
    for (const revisions of arrived) {
      isUnbroken = await this.#continues(revisions, whole, feed.member);
      if (!isUnbroken) break;
      await sender.add(revisions.changes);
      whole = Math.max(whole, revisions.changes.at(-1)?.modRevision ?? 0);
    }
    if (whole > target.position.revision) await sender.finish(whole);
    if (performance.now() - this.#checkedAtMs >= CHECK_MS) await this.compact(feed.member);
    return isUnbroken;
  }

  async #continues(
    { changes: [first], isFromHistory }: Revisions,
    whole: number,
    member: EtcdMember,
  ): Promise<boolean> {
    if (first === undefined || first.modRevision > whole + 1) return false;
    const mayLack = isFromHistory && first.modRevision > whole && LOSES_DELETIONS.test(this.#move.source.version);
    return !mayLack || !(await isCompacted(member, whole));
  }
}
