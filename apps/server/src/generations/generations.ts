/** Attaches generations to a server. It turns timers, surveys and modes into events for `step`, and executes the effects. */

import { join } from 'node:path';
import { planBootstrap } from '@understudy/cluster/internal/bootstrap';
import type { Check, ClusterChange, ModeEnd } from '@understudy/cluster/internal/machine';
import { formatId, randomId } from '@understudy/cluster/internal/tables';
import { ConfigError, recoverSurvivor } from '@understudy/data-dir';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { Config } from '../config/config.js';
import type { Attachment, AttachmentHost, ClusterMode } from '../modes/attachment.js';
import type { Renewal, Yield } from './decision.js';
import { LeaderContact } from './leader-contact.js';
import type { GenerationOptions } from './options.js';
import { clusterIdOf, positionOf } from './position.js';
import { GENERATION_HEADER, MAX_REPORTED } from './report.js';
import {
  type GenerationRecord,
  initialState,
  isSurveyDue,
  isWithheld,
  type Moment,
  NO_RECORD,
  obstacleIn,
  recordOf,
  reportOf,
  type State,
  warningIn,
  whyNotReady,
  whyOnlyYieldHelps,
} from './state.js';
import { type Effect, type Occurrence, step } from './step.js';
import { Successors } from './successors.js';
import { surveyCopies } from './survey.js';

const RECORD_FILE = 'generation.json';
const TICK_MS = { serving: 500, starting: 50 } as const;

export class Generations implements Attachment, Check {
  readonly check: Check = this;
  readonly #deps: AttachmentHost;
  readonly #config: Config;
  readonly #options: GenerationOptions;
  readonly #contact = new LeaderContact();
  readonly #successors = new Successors();
  #state: State;
  /** What the present mode is being closed for. */
  #change: Renewal | Yield | null = null;
  #writes: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  private constructor(deps: AttachmentHost, config: Config, options: GenerationOptions, state: State) {
    this.#deps = deps;
    this.#config = config;
    this.#options = options;
    this.#state = state;
    deps.peerPort.onMembersRequest((caller) => this.#answer(caller));
  }

  static async attach(deps: AttachmentHost, config: Config, options: GenerationOptions): Promise<Generations> {
    const settings = {
      isAutomatic: options.isAutomatic,
      goneAfterMs: options.goneAfterMs,
      expectedCopies: config.bootstrap?.expect,
      processId: formatId(randomId()),
      peerUrl: config.advertisePeerUrls[0] ?? '',
      names: config.join,
    };
    const record = await readRecord(config.dataDir, deps.environment.disk);
    return new Generations(deps, config, options, initialState(settings, record, performance.now()));
  }

  get tickMs(): number {
    return this.#state.serving === null ? TICK_MS.starting : TICK_MS.serving;
  }

  /** Resolves when nothing is written any more. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#writes;
  }

  isWithheld(): boolean {
    const mode = this.#mode;
    return isWithheld(this.#state, mode && clusterIdOf(mode), performance.now());
  }

  rootCause(): string | null {
    return obstacleIn(this.#state.decision);
  }

  whyUnconfirmed(): string | null {
    return this.rootCause() ?? whyNotReady(this.#state, this.#moment());
  }

  modeBegins(mode: ClusterMode): void {
    const storedUrl = mode.kind === 'peer' ? mode.member.state.members.get(mode.memberId)?.peerUrls[0] : undefined;
    this.#step({ kind: 'mode-began', storedUrl });
  }

  async modeEnded(end: ModeEnd, memberId: number): Promise<ClusterChange | null> {
    const change = this.#change;
    this.#change = null;
    if (change === null || (end.kind !== 'closed' && end.kind !== 'stopped')) return null;
    this.#step({ kind: 'left', change, wasMember: memberId !== 0 });
    await this.#save();
    if (change.kind === 'yield') return change;
    this.#deps.logger.info({ replaced: change.replaced }, 'starting a new generation');
    if (!change.keepsData)
      return { kind: 'reopen', plan: planBootstrap([this.#state.settings.peerUrl], [], formatId(randomId())) };
    await this.#recover(memberId);
    return { kind: 'reopen', plan: null };
  }

  get #mode(): ClusterMode | null {
    return this.#change === null ? this.#deps.mode() : null;
  }

  #moment(): Moment {
    const mode = this.#mode;
    return {
      nowMs: performance.now(),
      wallMs: Date.now(),
      position: mode && positionOf(mode, this.#contact.has(mode)),
      leases: this.#options.leases(),
      isRequested: this.#options.isRequested(),
      mayYield: this.#options.mayYield?.(),
    };
  }

  #step(occurrence: Occurrence, moment = this.#moment()): void {
    if (this.#isStopped) return;
    const { state, effects } = step(this.#state, { ...occurrence, ...moment });
    this.#state = state;
    for (const effect of effects) this.#execute(effect);
  }

  #execute(effect: Effect): void {
    const { logger } = this.#deps;
    if (effect.kind === 'save')
      this.#save().catch((err) => logger.warn({ err }, 'could not write the generation file'));
    else if (effect.kind === 'warn') logger.warn({ code: effect.code }, effect.text);
    else if (effect.kind === 'notify') this.#options.onChange(effect.change);
    else this.#closeModeFor(effect);
  }

  #closeModeFor(change: Renewal | Yield): void {
    const mode = this.#mode;
    this.#change = change;
    if (mode?.kind === 'peer') mode.close();
    else mode?.stop();
  }

  tick(): boolean {
    const mode = this.#mode;
    if (mode !== null) void this.#contact.refresh(mode);
    const moment = this.#moment();
    const standbys = mode?.kind === 'peer' ? mode.member.state.standbys.list() : [];
    this.#successors.noteJoined([
      ...(moment.position?.memberUrls ?? []),
      ...standbys.flatMap(({ peerUrls }) => peerUrls),
    ]);
    this.#step({ kind: 'tick' }, moment);
    return isSurveyDue(this.#state, moment);
  }

  async run(): Promise<void> {
    const moment = this.#moment();
    if (moment.position === null) return;
    this.#step({ kind: 'survey-began' }, moment);
    const { hasLeader, leaderUrls, memberUrls } = moment.position;
    const { census, decision, needsRecount, serving, settings } = this.#state;
    const { dial } = this.#deps.peerPort;
    // A machine that is told its caller starts a survey of its own.
    const calls = needsRecount || warningIn(decision) !== null;
    const sightings = await surveyCopies(calls ? { ...dial, caller: settings.peerUrl } : dial, this.#config, {
      knownUrls: [...census.urls, ...(hasLeader ? leaderUrls : memberUrls)],
      followsAnswers: !hasLeader,
      // After a quick restart, no other cluster can have taken precedence.
      isHurried: serving === null && Boolean(reportOf(this.#state, moment).tenure.quorumSinceMs),
    });
    this.#step({ kind: 'survey-ended', sightings });
    this.#successors.noteSurvey(sightings, moment.position.clusterId);
    const refusal = whyOnlyYieldHelps(this.#state.decision);
    if (refusal !== null && moment.isRequested && !moment.mayYield) this.#options.onRefused?.(refusal);
  }

  async whyAwaitSuccessor(): Promise<string | null> {
    const sightings = await surveyCopies(this.#deps.peerPort.dial, this.#config, {
      knownUrls: [],
      followsAnswers: false,
      isHurried: true,
    });
    const urls = this.#successors.among(sightings, reportOf(this.#state, this.#moment()));
    return urls.length === 0 ? null : `it has the only vote, and waits for ${urls.join(', ')} to take the data`;
  }

  #answer(caller: string | undefined): Record<string, string> {
    if (caller !== undefined) this.#step({ kind: 'called', peerUrl: caller });
    const report = reportOf(this.#state, this.#moment());
    const absentMs = Object.fromEntries(Object.entries(report.absentMs).slice(0, MAX_REPORTED));
    return { [GENERATION_HEADER]: JSON.stringify({ ...report, absentMs, names: report.names.slice(0, MAX_REPORTED) }) };
  }

  /** If the data is unusable, it stays as it is, and the next best machine is nominated. */
  async #recover(memberId: number): Promise<void> {
    try {
      // The tokens of a generation have their own clock, so its history can go on.
      await (this.#options.recover ?? recoverSurvivor)(this.#config.dataDir, { bumpRevision: 0 });
    } catch (err) {
      if (!(err instanceof ConfigError)) throw err;
      this.#deps.logger.error({ err }, 'no new generation can start from the data of this copy');
      this.#step({ kind: 'recovery-failed', memberId: formatId(memberId) });
    }
  }

  #save(): Promise<void> {
    const { disk } = this.#deps.environment;
    const written = this.#writes.then(() =>
      writeDurably(this.#config.dataDir, RECORD_FILE, `${JSON.stringify(recordOf(this.#state))}\n`, disk),
    );
    this.#writes = written.catch(() => undefined);
    return written;
  }
}

/** A damaged file counts as missing: the other machines have the same facts. */
async function readRecord(dataDir: string, disk: Disk): Promise<GenerationRecord> {
  const text = await readText(join(dataDir, RECORD_FILE), disk);
  try {
    return { ...NO_RECORD, ...(JSON.parse(text ?? '{}') as Partial<GenerationRecord>) };
  } catch {
    return NO_RECORD;
  }
}
