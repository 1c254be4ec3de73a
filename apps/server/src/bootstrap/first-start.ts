/**
 * The first start of a machine with a cluster folder. It gathers the facts for `consentTo`, and adds the result to each
 * probe of the list. A request lasts only while `ctl bootstrap` repeats it; a call is remembered for good.
 */
import { dirname, join } from 'node:path';
import { type Wait, waitFor } from '@understudy/cluster/internal/bootstrap';
import { sameUrls } from '@understudy/cluster/internal/peers';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import type { ClusterDirConfig } from '../config/cluster-dir-options.js';
import type { Config } from '../config/config.js';
import { type BackupFinding, type Consent, consentTo, type FirstStartFacts } from './consent.js';
import type { Answers } from './decision.js';
import { type Caller, decodeCaller, encodeCaller } from './list-calls.js';
import { MachineList } from './machine-list.js';
import { refuseNestedData } from './nested-data.js';

/** The file of a data directory with the machine that has called it. */
const CALLER_FILE = 'cluster-dir-caller';

/** Covers three calls of each machine. */
const LISTEN_MS = 3500;
/** A longer gap between two probes may be a pause of the process, in which it heard nothing. */
const MAX_STEP_MS = 1000;
const REQUEST_MS = 5000;
/** The pause between two looks at the backups. */
const LOOK_PAUSE_MS = { asked: 1000, unasked: 10_000 } as const;

type Request = NonNullable<FirstStartFacts['request']>;

interface FirstStartDeps {
  readonly disk: Disk;
  /** Never rejects. */
  readonly findBackups: () => Promise<BackupFinding>;
}

interface FirstStartConfig extends Pick<Config, 'dataDir' | 'restoreSource'> {
  readonly clusterDir: Pick<ClusterDirConfig, 'file' | 'isBootstrapAsked'>;
}

/** What a machine has checked since the present request began. */
interface Checks {
  listenedMs: number;
  probedAtMs: number | null;
  backups: BackupFinding | null;
  /** Infinity while a look is under way. */
  nextLookMs: number;
}

export class FirstStart {
  /** The text of the sign at the last probe, if there was one. */
  sign: string | null = null;
  readonly #deps: FirstStartDeps;
  readonly #config: FirstStartConfig;
  readonly #list: MachineList;
  readonly #firstUrls: readonly string[];
  #asked: { readonly request: Request; readonly untilMs: number } | null = null;
  #checks = newChecks();
  #heard: Caller | null = null;

  constructor(deps: FirstStartDeps, config: FirstStartConfig) {
    this.#deps = deps;
    this.#config = config;
    this.#list = new MachineList(config.clusterDir.file);
    this.#firstUrls = this.#list.urls;
  }

  ask(request: Request): void {
    if (this.#request === null) this.#checks = newChecks();
    this.#asked = { request, untilMs: performance.now() + REQUEST_MS };
  }

  hear(caller: Caller): void {
    this.#heard = weightier(caller, this.#heard);
  }

  /** Rejects with the errors of the disk, and with ConfigError if a data directory has been moved into this one. */
  async probe(
    askList: () => Promise<Answers>,
    askOthers: (urls: readonly string[]) => Promise<Answers>,
  ): Promise<Answers> {
    const list = this.#list;
    await list.refresh();
    if (!sameUrls(list.urls, this.#firstUrls)) {
      this.sign = null;
      return { ...(await askOthers(list.urls)), objection: waitForCorrectedList(list.file) };
    }
    const heard = this.#heard;
    const answers = await askList();
    await refuseNestedData(this.#config.dataDir, this.#deps.disk);
    // A listed machine that answers as a member is followed, so its call is no sign.
    const caller = answers.reports.length > 0 ? null : await this.#remember(heard);
    // A machine that has begun to call during the probe may just have bootstrapped. The next probe tells.
    const consent = this.#consent(caller, this.#heard === heard);
    this.sign = consent.kind === 'sign' ? consent.text : null;
    if (consent.kind === 'start-empty' || consent.kind === 'restore') return { ...answers, consent: consent.kind };
    return { ...answers, objection: waitWithout(consent, dirname(list.file)) };
  }

  get #request(): Request | null {
    if (this.#asked !== null && performance.now() < this.#asked.untilMs) return this.#asked.request;
    return this.#config.clusterDir.isBootstrapAsked ? 'new' : null;
  }

  #consent(caller: Caller | null, isQuiet: boolean): Consent {
    const request = this.#request;
    const restore = this.#config.restoreSource?.restore ?? 'never';
    const checks = this.#checks;
    const nowMs = performance.now();
    checks.listenedMs += Math.min(nowMs - (checks.probedAtMs ?? nowMs), MAX_STEP_MS);
    checks.probedAtMs = nowMs;
    if ((request === 'new' || restore !== 'never') && nowMs >= checks.nextLookMs) void this.#lookAtBackups(checks);
    const hasListened = isQuiet && checks.listenedMs >= LISTEN_MS;
    return consentTo({ request, hasListened, caller, backups: checks.backups, restore, file: this.#list.file });
  }

  /** The probes go on meanwhile, so that a store that hangs keeps no machine from joining its cluster. */
  async #lookAtBackups(checks: Checks): Promise<void> {
    checks.nextLookMs = Number.POSITIVE_INFINITY;
    checks.backups = await this.#deps.findBackups();
    checks.nextLookMs = performance.now() + (this.#asked === null ? LOOK_PAUSE_MS.unasked : LOOK_PAUSE_MS.asked);
  }

  /** Resolves with the caller that counts, of this process or an earlier one. */
  async #remember(heard: Caller | null): Promise<Caller | null> {
    const { dataDir } = this.#config;
    const { disk } = this.#deps;
    const text = await readText(join(dataDir, CALLER_FILE), disk);
    const known = text === undefined ? null : decodeCaller(text);
    const caller = heard === null ? known : weightier(heard, known);
    if (caller !== null && caller !== known) await writeDurably(dataDir, CALLER_FILE, encodeCaller(caller), disk);
    return caller;
  }
}

function newChecks(): Checks {
  return { listenedMs: 0, probedAtMs: null, backups: null, nextLookMs: 0 };
}

/** The first caller stays, unless it is a standby and a member calls. */
function weightier(later: Caller, earlier: Caller | null): Caller {
  return earlier === null || (earlier.isStandby && !later.isStandby) ? later : earlier;
}

function waitWithout(consent: Consent, folder: string): Wait {
  const command = `ctl --cluster-dir ${folder} bootstrap`;
  if (consent.kind === 'sign') {
    const reason = `${consent.text}. To start a new, empty cluster instead, run "${command} --start-over"`;
    return { ...waitFor(reason), needsOperator: true };
  }
  if (consent.kind === 'checking') return waitFor('looking for signs of an earlier cluster');
  return waitFor(
    `this machine is empty, and has found no cluster. To create a new one, run "${command}" once. If the cluster had data, start the machines that have it, correct "machines", or restore a backup`,
  );
}

function waitForCorrectedList(file: string): Wait {
  const reason = `"machines" in ${file} has changed, but no member answers at its addresses. Start that cluster, or correct the list again. To bootstrap a new cluster from that list, restart this machine`;
  return { ...waitFor(reason), needsOperator: true };
}
