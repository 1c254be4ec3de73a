/**
 * Automatic compaction: the leader deletes history that is older than a duration or a number of revisions. The modes
 * are etcd's: `periodic` notes the revision ten times per retention, and at least every six minutes; `revision` every
 * five minutes. Every member keeps such a timeline, so that neither a restart nor a new leader begins the wait anew.
 */
import { formatDuration, type Problem, problemOf } from '@understudy/membership';
import { commands } from '@understudy/state-machine';
import type { AutoCompaction as Policy } from '../config/auto-compaction.js';
import type { Member } from '../member/member.js';
import type { Logger } from '../telemetry/logger.js';
import { RevisionTimeline, type TimelinePlace } from './revision-timeline.js';

const REVISION_INTERVAL_MS = 5 * 60 * 1000;
const MAX_PERIODIC_INTERVAL_MS = 6 * 60 * 1000;
const MIN_PERIODIC_INTERVAL_MS = 10;
const PERIODIC_SAMPLES = 10;
/** The most samples that are kept, however long the retention is. */
const MAX_SAMPLES = 1000;
const MIN_SAVE_INTERVAL_MS = 250;
/** Time that was not saved does not count after a restart. So a young process checks more often, and loses at most this part. */
const UNSAVED_PART = 0.2;

export class AutoCompaction {
  readonly #member: Member;
  readonly #logger: Logger;
  readonly #timeline: RevisionTimeline;
  readonly #retentionMs: number;
  readonly #retentionRevisions: number;
  readonly #intervalMs: number;
  readonly #startedAtMs = performance.now();
  #timer: NodeJS.Timeout | undefined;
  // On the timeline.
  #sampleAtMs = 0;
  #saveAtMs = 0;
  #stopped = false;

  constructor(member: Member, policy: Exclude<Policy, { mode: 'off' }>, logger: Logger, place: TimelinePlace) {
    this.#member = member;
    this.#logger = logger;
    this.#timeline = new RevisionTimeline(place);
    this.#retentionMs = policy.mode === 'periodic' ? policy.retentionMs : 0;
    this.#retentionRevisions = policy.mode === 'revision' ? policy.retentionRevisions : 0;
    this.#intervalMs =
      policy.mode === 'revision'
        ? REVISION_INTERVAL_MS
        : clamp(Math.floor(policy.retentionMs / PERIODIC_SAMPLES), MIN_PERIODIC_INTERVAL_MS, MAX_PERIODIC_INTERVAL_MS);
    void this.#timeline
      .load()
      .catch((error: unknown) => logger.warn({ err: error }, 'automatic compaction counts its retention from now'))
      .then(() => this.#schedule(this.#timeline.nowMs));
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  /** A leader that has run for less than the retention knows no revision that is old enough, however old the history is. */
  problems(): Problem[] {
    const { id, node, state, config } = this.#member;
    const leftMs = this.#retentionMs - this.#timeline.nowMs;
    if (!node.isLeader || leftMs <= 0 || state.mvcc.revision <= Math.max(1, state.mvcc.compactedRevision)) return [];
    // Nothing is due in a young cluster. Its first event tells its age, until that is overwritten.
    const [oldest] = state.ladder.events.after(0);
    if (oldest?.sequence === 1 && Date.now() - oldest.timeMs < this.#retentionMs + this.#intervalMs) return [];
    const left = formatDuration(Math.ceil(leftMs / 1000) * 1000);
    const detail = `it has to run for another ${left} to complete the retention of ${formatDuration(this.#retentionMs)}`;
    return oldest === undefined ? [] : [problemOf('compaction-delayed', { id, name: config.name }, detail)];
  }

  /** `checkedAtMs` is on the timeline. */
  #schedule(checkedAtMs: number): void {
    if (this.#stopped) return;
    this.#sampleAtMs = (Math.floor(checkedAtMs / this.#intervalMs) + 1) * this.#intervalMs;
    const soonMs = Math.max(MIN_SAVE_INTERVAL_MS, (performance.now() - this.#startedAtMs) * UNSAVED_PART);
    this.#timer = setTimeout(() => this.#check(), Math.ceil(clamp(this.#sampleAtMs - checkedAtMs, 1, soonMs)));
  }

  #check(): void {
    const timeline = this.#timeline;
    const { nowMs, newest } = timeline;
    const { revision } = this.#member.state.mvcc;
    const isNews =
      newest === undefined || (revision > newest[1] && nowMs - newest[0] >= this.#retentionMs / MAX_SAMPLES);
    const samples = isNews && nowMs >= this.#sampleAtMs;
    if (samples) timeline.add(revision);
    const due = timeline.revisionBefore(this.#retentionMs);
    // Otherwise nothing waits for time to pass.
    if (samples || due !== revision) this.#save(nowMs);
    this.#compact(due - this.#retentionRevisions);
    this.#schedule(nowMs);
  }

  #save(nowMs: number): void {
    if (nowMs < this.#saveAtMs) return;
    this.#saveAtMs = Number.POSITIVE_INFINITY;
    void this.#timeline
      .save()
      .catch((error: unknown) => {
        if (!this.#stopped)
          this.#logger.warn({ err: error }, 'could not save the revision times for automatic compaction');
      })
      .then(() => {
        this.#saveAtMs = nowMs + MIN_SAVE_INTERVAL_MS;
      });
  }

  #compact(revision: number): void {
    const { node, state } = this.#member;
    if (!node.isLeader || revision <= state.mvcc.compactedRevision || revision < 1) return;
    if (state.ladder.migration.isClosed) return;
    // After a start, the state may not be there yet.
    if (revision > state.mvcc.revision) return;
    this.#member.propose(commands.compactByPolicy, { revision, physical: false }).then(
      (result) => {
        // It is refused if a client has compacted to that revision or further meanwhile.
        if (result.ok) this.#logger.info({ revision }, 'compacted automatically');
      },
      (error: unknown) => this.#logger.warn({ err: error, revision }, 'automatic compaction failed'),
    );
  }
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}
