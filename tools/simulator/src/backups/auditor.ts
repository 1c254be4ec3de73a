/** Reads the backup status of each cluster as an operator does, and tests what it says by restoring. */
import { BackupError, type RestoreTarget } from '@understudy/backup';
import { BackupService, type BackupStatus } from '@understudy/protocol';
import { Violation } from '../violation.js';
import { wallClockAt } from './bucket.js';
import type { Cluster } from './cluster.js';
import { isCurrentAt, TIME_PRECISION_MS, whyWrong } from './oracle.js';
import { INTERVAL_MS } from './plan.js';
import { type Restored, restoreContents } from './restores.js';
import type { Site } from './site.js';

/** A status that calls a backup good. */
interface Claim {
  readonly cluster: Cluster;
  readonly timeline: number;
  readonly revision: number;
  /** The backups had every change at this time, by the age in the status. */
  readonly atMs: number;
}

const POLL_MS = [1_500, 6_000] as const;
const RECOVERS_WITHIN_MS = 90 * INTERVAL_MS;
const PAST_TARGETS = 3;

export class Auditor {
  /** The claims that a restore has confirmed, oldest first. */
  private readonly confirmed: Claim[] = [];
  /** Those of them since the bucket last lost something. */
  private intact: Claim[] = [];
  /** Claims about an earlier time need not know of the last loss. */
  private noticedByMs = 0;

  constructor(private readonly site: Site) {}

  /** The timeline of its last confirmed claim. */
  timelineOf(cluster: Cluster): number | undefined {
    return this.confirmed.findLast((claim) => claim.cluster === cluster)?.timeline;
  }

  /** The bucket has lost data. Restores may now be refused, but never wrong. */
  noteLoss(noticeWithinMs: number): void {
    this.intact = [];
    this.noticedByMs = this.site.clock.now + noticeWithinMs;
  }

  /** Lets the time pass, and tests the status of each cluster now and then. */
  async watch(ms: number): Promise<void> {
    const { site } = this;
    for (const untilMs = site.clock.now + ms; site.clock.now < untilMs;) {
      await site.run(Math.min(untilMs - site.clock.now, site.random.integer(...POLL_MS)));
      for (const cluster of site.running) await this.testStatus(cluster);
    }
  }

  /** Waits for a good backup of the present. Only backups that are missing altogether may need the operator. */
  async expectGood(cluster: Cluster, invariant: string): Promise<void> {
    const { site } = this;
    const sinceMs = site.clock.now;
    while (!this.intact.some((claim) => claim.cluster === cluster && claim.atMs > sinceMs)) {
      await site.run(site.random.integer(...POLL_MS));
      const status = await this.testStatus(cluster);
      if (status?.problem === 'backup-missing' && this.intact.length === 0 && this.noticedByMs > 0) {
        site.count('resets by the operator');
        await cluster.fleet.done(cluster.call(BackupService.methods.reset));
      }
      if (site.clock.now < sinceMs + RECOVERS_WITHIN_MS) continue;
      throw new Violation(
        invariant,
        `${cluster.name} has no good backup after ${RECOVERS_WITHIN_MS} ms: ${JSON.stringify(status)}`,
      );
    }
  }

  /** The newest state of the cluster's timeline must have every change before that time. */
  async expectCurrent(
    cluster: Cluster,
    atMs: number,
    invariant: string,
    timeline = this.timelineOf(cluster),
  ): Promise<void> {
    const revision = cluster.history.between(atMs, atMs)[0]?.revision ?? 1;
    const why = await this.whyFalse({ cluster, timeline: timeline ?? 0, revision, atMs });
    if (why !== null) throw new Violation(invariant, `${cluster.name} must have a backup of ${atMs} ms, but ${why}`);
  }

  /** A restore without a target must not silently take the state of a drill or a clone. */
  async testDefault(): Promise<void> {
    await this.restore({}, [this.site.production], 'right-branch');
  }

  /** Restores random revisions and times between two claims, mostly from the time after `sinceMs`. */
  async testPast(sinceMs: number): Promise<void> {
    const { clusters, random } = this.site;
    const recent = this.confirmed.filter(({ atMs }) => atMs >= sinceMs);
    for (let left = PAST_TARGETS; left > 0; left--) {
      const { atMs, cluster, timeline } = random.pick(left === 1 ? this.confirmed : recent);
      const fromMs = Math.max(atMs >= sinceMs ? sinceMs : 0, cluster.history.moments[0]?.atMs ?? 0);
      const { revision } = random.pick(cluster.history.between(fromMs, atMs + TIME_PRECISION_MS));
      for (const target of [{ revision }, { timeMs: wallClockAt(random.between(fromMs, atMs)) }]) {
        if (random.chance(0.25)) await this.restore(target, clusters);
        else await this.restore({ ...target, timeline }, this.writersOf(timeline));
      }
    }
  }

  /** What was good stays restorable for production's retention, and the last backup of each timeline beyond it. */
  async testRetention(): Promise<void> {
    const { clock, production, setup } = this.site;
    const sinceMs = clock.now - setup.retentionMs + TIME_PRECISION_MS;
    const oldest = this.intact.filter(({ atMs, cluster }) => cluster === production && atMs > sinceMs).slice(0, 1);
    const last = new Map(this.intact.map((claim) => [claim.timeline, claim]));
    const targets = [
      ...oldest.map(({ revision, timeline }) => ({ revision, timeline })),
      ...[...last.keys()].map((timeline) => ({ timeline })),
    ];
    for (const target of targets) {
      const restored = await this.restore(target, this.writersOf(target.timeline));
      if (restored instanceof BackupError) {
        throw new Violation('backups-kept', `${JSON.stringify(target)} had a good backup, but ${restored.message}`);
      }
    }
  }

  /** A clone may be the first to continue the timeline of its original. */
  private writersOf(timeline: number): Cluster[] {
    const lineages = this.confirmed
      .filter((claim) => claim.timeline === timeline)
      .map(({ cluster }) => cluster.history.moments[0]);
    return this.site.clusters.filter(({ history }) => lineages.includes(history.moments[0]));
  }

  private async testStatus(cluster: Cluster): Promise<BackupStatus | undefined> {
    const { site } = this;
    const askedAtMs = site.clock.now;
    const status = (await cluster.fleet.done(cluster.call(BackupService.methods.status)))?.status;
    if (status === undefined) return undefined;
    const { ageMs, error, lastGoodMs, memberId, memberName, revision, timeline } = status;
    const text = `${cluster.name} reports revision ${revision} of timeline ${timeline}, ${ageMs} ms old`;
    site.tell(`${text}, by ${memberName || 'nobody'}; ${error || 'no error'}`);
    cluster.writerId = memberId;
    if (error !== '' || lastGoodMs === 0) return status;
    const claim = { cluster, timeline, revision, atMs: askedAtMs - ageMs };
    const why = await this.whyFalse({ ...claim, atMs: claim.atMs - TIME_PRECISION_MS });
    if (why === null) {
      site.count('good backups confirmed');
      this.confirmed.push(claim);
      this.intact.push(claim);
    } else if (claim.atMs >= this.noticedByMs) throw new Violation('good-backup', `${text}, but ${why}`);
    else site.count('statuses before a loss was noticed');
    return status;
  }

  private async whyFalse({ atMs, cluster, revision, timeline }: Claim): Promise<string | null> {
    const { clusters } = this.site;
    const restored = await this.restore({ timeline }, clusters);
    // Nothing tells a copy from its original, so it may have continued the timeline since the claim.
    if (!(restored instanceof BackupError) && whyWrong(restored, {}, [cluster.history]) !== null) {
      const claimed = await this.restore({ timeline, revision }, clusters);
      if (claimed instanceof BackupError) return `the restore of that revision is refused: ${claimed.message}`;
      return claimed.unknown.includes('history') ? null : whyWrong(claimed, { revision }, [cluster.history]);
    }
    if (restored instanceof BackupError) return `the restore is refused: ${restored.message}`;
    if (restored.revision >= revision && isCurrentAt(restored, cluster.history, atMs)) return null;
    return `the restore has an older state, at revision ${restored.revision}`;
  }

  /** Throws if the result is not a state of one of these clusters. */
  private async restore(
    target: RestoreTarget,
    clusters: readonly Cluster[],
    invariant = 'exact-restore',
  ): Promise<Restored | BackupError> {
    const { site } = this;
    const restored = await restoreContents(site.archive, { ...target, bumpRevision: site.random.pick([0, undefined]) });
    const what = `the restore of ${JSON.stringify(target)}`;
    site.count('restores');
    site.count(`restores ${kindOf(target)}: ${outcomeOf(restored)}`);
    site.tell(
      `${what} is ${outcomeOf(restored)}: ${restored instanceof BackupError ? restored.message : `revision ${restored.revision} ${restored.unknown}`}`,
    );
    if (restored instanceof BackupError) return restored;
    const why = whyWrong(
      restored,
      target,
      clusters.map(({ history }) => history),
    );
    if (why !== null) throw new Violation(invariant, `${what} from timeline ${restored.timeline} is wrong: ${why}`);
    return restored;
  }
}

function kindOf({ revision, timeMs }: RestoreTarget): string {
  if (revision !== undefined) return 'by revision';
  return timeMs === undefined ? 'of the newest state' : 'by time';
}

function outcomeOf(restored: Restored | BackupError): string {
  if (restored instanceof BackupError) return 'refused';
  return restored.unknown.length === 0 ? 'exact' : 'partly unknown';
}
