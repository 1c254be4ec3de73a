/**
 * The observations of one member, shared by all its streams: the leader is asked once for all of them, and each message
 * is one frozen object, which the transports encode once. While nobody observes, nothing is asked and nothing is sent.
 */
import { setTimeout } from 'node:timers/promises';
import { repeat } from '@understudy/cluster/internal/machine';
import type { ClusterEvent, ClusterState, MemberSeries, Observation } from '@understudy/protocol';
import { withTimeout } from '@understudy/waiting';
import { migrationStatus } from '../member/migration-status.js';
import { deletionEvent } from './events/deletion-event.js';
import { diagnosed } from './state/condition.js';
import type { LeaderState } from './state/leader-state.js';
import { type LocalStateDeps, localState } from './state/local-state.js';
import type { OwnTimings } from './state/own-timings.js';

export interface FeedDeps extends LocalStateDeps {
  readonly leaderState: LeaderState;
  readonly timings: OwnTimings;
}

export interface Issue {
  /** Counts the issues, from 1. */
  readonly version: number;
  /** What has changed since the issue before. */
  readonly update: Observation;
  /** The complete observation, for a stream that missed the previous one. */
  readonly whole: Observation;
}

const INTERVAL_MS = 1000;
/** The shortest time between two issues, however much happens. */
const PAUSE_MS = 50;
/** How long the first issue waits for the reports of members, if the leader has answered. */
const FIRST_REPORTS_MS = 150;
/** How long each issue waits for them, if no leader has answered. */
const LEADERLESS_REPORTS_MS = 1000;
/** Both waits grow with the distance of the farthest member, by at most this. */
const MAX_DISTANCE_MS = 2500;
/** Clients give up a silent stream. So while a refresh waits, an issue of this age is repeated, with its new age. */
const REPEAT_MS = 1500;
const LISTEN_MS = 250;

export class Feed {
  readonly #deps: FeedDeps;
  #readers = 0;
  #endRefreshes: (() => void) | null = null;
  /** Null while nobody observes. */
  #issue: Issue | null = null;
  #issuedAtMs = 0;
  #version = 0;
  #next = Promise.withResolvers<Issue>();
  /** Counts the runs of refreshes. A new leader begins a new run, since the last may wait for a dead one. */
  #run = 0;
  #running = false;
  #outdated = false;
  #events: ClusterEvent[] = [];
  #series: readonly MemberSeries[] = [];
  #lastConfirmed: ClusterState | null = null;
  #heardAtMs = performance.now();
  #appliedIndex: number;

  constructor(deps: FeedDeps) {
    const { member } = deps;
    this.#deps = deps;
    this.#appliedIndex = member.node.appliedIndex;
    for (const table of ['members', 'ladder', 'standbys'] as const) member.state.on(table, () => this.#poke());
    member.node.on('leader-change', () => {
      this.#running = false;
      this.#poke();
    });
    repeat(member, Math.max(LISTEN_MS, member.config.heartbeatIntervalMs), () => this.#listen());
  }

  /** Issues appear until the returned function is called. */
  join(): () => void {
    this.#readers += 1;
    if (this.#readers === 1) {
      this.#endRefreshes = repeat(this.#deps.member, INTERVAL_MS, () => {
        this.#repeatIfLate();
        this.#poke();
      });
      this.#poke();
    }
    return () => {
      this.#readers -= 1;
      if (this.#readers > 0) return;
      this.#endRefreshes?.();
      this.#run += 1;
      this.#running = false;
      this.#issue = null;
      this.#deps.reports.pause();
    };
  }

  /** The newest issue, as soon as it is newer than this version. A first one has every event that this member has. */
  async after(version: number): Promise<Issue> {
    const lacksEvents = version === 0 && this.#lastEvent < this.#deps.member.state.ladder.events.last;
    return this.#issue !== null && this.#issue.version > version && !lacksEvents ? this.#issue : this.#next.promise;
  }

  get #lastEvent(): number {
    return this.#events.at(-1)?.sequence ?? 0;
  }

  /** A learner never misses its leader, so only new entries count for it. */
  #listen(): void {
    const { node, isLearner } = this.#deps.member;
    const isHeard = node.leader !== 0 && (!isLearner || node.appliedIndex !== this.#appliedIndex);
    if (isHeard) this.#heardAtMs = performance.now();
    this.#appliedIndex = node.appliedIndex;
  }

  #repeatIfLate(): void {
    const state = this.#issue?.whole.state;
    const lateMs = Math.round(performance.now() - this.#issuedAtMs);
    if (state === undefined || !this.#running || lateMs < REPEAT_MS) return;
    this.#send({ ...state, timeMs: Date.now(), ageMs: state.ageMs + lateMs, reports: this.#deps.reports.list() });
  }

  #poke(): void {
    this.#outdated = true;
    if (this.#running || this.#readers === 0) return;
    this.#running = true;
    void this.#refresh(++this.#run);
  }

  async #refresh(run: number): Promise<void> {
    while (run === this.#run && this.#outdated) {
      this.#outdated = false;
      try {
        const confirmed = await this.#ask();
        if (run === this.#run) this.#publish(confirmed);
      } catch (error) {
        this.#deps.member.logger.debug({ err: error }, 'the state of the cluster could not be observed');
      }
      await setTimeout(PAUSE_MS);
    }
    if (run === this.#run) this.#running = false;
  }

  async #ask(): Promise<ClusterState | null> {
    const { leaderState, reports, timings } = this.#deps;
    const round = reports.ask();
    const confirmed = await leaderState.fetch();
    const distanceMs = Math.min(2 * timings.longestRoundTripMs(), MAX_DISTANCE_MS);
    // Without a leader, the reports say who is there.
    if (confirmed === null) await withTimeout(round, LEADERLESS_REPORTS_MS + distanceMs);
    else if (this.#issue === null) await withTimeout(round, FIRST_REPORTS_MS + distanceMs);
    return confirmed;
  }

  #publish(confirmed: ClusterState | null): void {
    const { member, reports } = this.#deps;
    if (confirmed !== null) this.#heardAtMs = performance.now();
    this.#lastConfirmed = confirmed ?? this.#lastConfirmed;
    const known = confirmed ?? localState(this.#deps, this.#lastConfirmed);
    const ageMs = Math.round(performance.now() - this.#heardAtMs);
    const own = { servedBy: member.id, timeMs: Date.now(), ageMs, reports: reports.list() };
    this.#send(diagnosed({ ...known, ...own, migration: migrationStatus(member.state) }));
  }

  #eventsAfter(sequence: number): ClusterEvent[] {
    const { events } = this.#deps.member.state.ladder;
    return events.after(sequence).map((event) => ('ranges' in event ? deletionEvent(event) : event));
  }

  #send(state: ClusterState): void {
    const { reports } = this.#deps;
    const added = this.#eventsAfter(this.#lastEvent);
    const events = added.length === 0 ? this.#events : this.#eventsAfter(0);
    const series = reports.series();
    const update = Object.freeze({ state, events: added, series: newSamples(series, this.#series), whole: false });
    const whole = Object.freeze({ state, events, series, whole: true });
    this.#events = events;
    this.#series = series;
    this.#issue = { version: ++this.#version, update, whole };
    this.#issuedAtMs = performance.now();
    this.#next.resolve(this.#issue);
    this.#next = Promise.withResolvers();
  }
}

function newSamples(now: readonly MemberSeries[], before: readonly MemberSeries[]): MemberSeries[] {
  return now.flatMap(({ id, samples }) => {
    const untilMs = before.find((each) => each.id === id)?.samples.at(-1)?.timeMs ?? 0;
    const added = samples.filter(({ timeMs }) => timeMs > untilMs);
    return added.length === 0 ? [] : [{ id, samples: added }];
  });
}
