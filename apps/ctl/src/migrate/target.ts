// The cluster that etcd moves into, as one ctl drives it: a session, and its steps. They are sent one at a time and
// numbered, so that each can be repeated until the cluster answers.
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, ClientError } from '@understudy/client';
import {
  etcdErrorName,
  type MethodDescriptor,
  type MigratedUsers,
  MigrationService,
  type MigrationStatus,
  type MigrationStatusResponse,
  type MigrationStepRequest,
} from '@understudy/protocol';
import { memberEndpoints } from '../client-endpoints.js';
import { CtlError, describeError, ExitCode } from '../exit-code.js';
import type { Reporter } from './reporter.js';

export type Intent = 'follow' | 'cutover' | 'abort';
type Step = Pick<MigrationStepRequest, 'claim' | 'history' | 'leases' | 'proof' | 'phase' | 'release' | 'pinnedUsers'>;

interface Origin {
  readonly clusterId: string;
  readonly revision: number;
  readonly urls: readonly string[];
}

const { methods } = MigrationService;
const HEARTBEAT_MS = 1000;
/** A ctl that takes no step for so long is taken for dead. If it is not, its next step is refused. */
const RIVAL_SILENCE_MS = 4000;
const RETRY_MS = 200;
const STEP_TIMEOUT_MS = 10_000;
/** Short, since the evidence that etcd has stopped ages while the call waits for a connection. */
const OPEN_TIMEOUT_MS = 2000;
/** Within the time that ctl has after an interrupt. */
const RELEASE_TIMEOUT_MS = 700;

const REMEDIES: Readonly<Record<string, string>> = {
  noSpace:
    'raise --quota-backend-bytes or the memory of this cluster, and run the command again when "ctl status" shows no alarm',
  requestTooLarge: 'raise --max-request-bytes of this cluster, and run the command again',
};

export class Target {
  readonly #client: Client;
  readonly #reporter: Reporter;
  readonly #session = randomUUID();
  readonly #lost = new AbortController();
  /** Aborted by an interrupt, and with the reason if a heartbeat is refused. */
  readonly signal: AbortSignal;
  #answer: MigrationStatusResponse;
  /** As of this session's claim, with digests in place of password hashes. */
  pinnedUsers: MigratedUsers | undefined;
  #sequence = 0;
  #steps: Promise<unknown> = Promise.resolve();
  #sourceRevision: () => number = () => 0;
  #heartbeat: NodeJS.Timeout | undefined;

  /** Fails at once if the cluster does not answer. */
  static async open(client: Client, reporter: Reporter, interrupted: AbortSignal): Promise<Target> {
    const answer = await migrationStatusOf(client);
    const { members } = await client.cluster.memberList();
    client.setEndpoints([...client.endpoints, ...memberEndpoints(members, client.endpoints)]);
    return new Target(client, reporter, interrupted, answer);
  }

  private constructor(client: Client, reporter: Reporter, interrupted: AbortSignal, answer: MigrationStatusResponse) {
    this.#client = client;
    this.#reporter = reporter;
    this.#answer = answer;
    this.signal = AbortSignal.any([interrupted, this.#lost.signal]);
  }

  /** As of the last answer; undefined if there is no migration. */
  get status(): MigrationStatus | undefined {
    return this.#answer.status;
  }

  /** The last whole revision, and how many positions of the next one are taken. */
  get position(): Pick<MigrationStatus, 'revision' | 'nextSub'> {
    return this.status ?? { revision: 1, nextSub: 0 };
  }

  get isClosed(): boolean {
    return this.#answer.closed ?? (this.status !== undefined && this.status.phase !== 'open');
  }

  /** Some ctl was running the migration at the last answer. */
  get isDriven(): boolean {
    const { driver = '', silentMs = 0 } = this.status ?? {};
    return driver !== '' && silentMs <= RIVAL_SILENCE_MS;
  }

  get clusterId(): number {
    return this.#answer.header?.clusterId ?? 0;
  }

  get maxRequestBytes(): number {
    return this.#answer.maxRequestBytes;
  }

  /** Another ctl has claimed the migration since this one did, as of the last answer. */
  get isSuperseded(): boolean {
    return this.#heartbeat !== undefined && this.status?.session !== this.#session;
  }

  async refresh(): Promise<void> {
    this.#answer = await migrationStatusOf(this.#client);
  }

  /** Refuses if another ctl is running, unless `force` is set or a cutover takes over from a ctl that follows. */
  async claim(intent: Intent, source: Origin, { force = false } = {}): Promise<void> {
    await this.refresh();
    const rival = this.status;
    const prevails = force || (intent === 'cutover' && rival?.intent === 'follow');
    if (rival !== undefined && !prevails) await this.#outwait(rival);
    const driver = `${hostname()}, pid ${process.pid}`;
    const origin = { sourceClusterId: source.clusterId, sourceEndpoints: [...source.urls] };
    this.#sourceRevision = () => source.revision;
    await this.step({ claim: { intent, previousSession: this.status?.session ?? '', driver, ...origin } });
    this.pinnedUsers = this.#answer.pinnedUsers;
    if (this.#heartbeat === undefined) this.#beat();
  }

  /** @throws CtlError if the cluster refuses it */
  step(step: Step): Promise<void> {
    return this.#inTurn(async () => {
      this.#answer = await this.call(methods.step, this.#request(step), STEP_TIMEOUT_MS);
    });
  }

  /** Opens the cluster. `isSafe` is asked before each attempt, since etcd may come back while this cluster is down. */
  openIf(isSafe: () => Promise<boolean>): Promise<boolean> {
    return this.#inTurn(async () => {
      const request = this.#request({ phase: 'open' });
      while (await isSafe()) {
        const answer = await this.#attempt(methods.step, request, OPEN_TIMEOUT_MS);
        if (answer === null) continue;
        this.#answer = answer;
        return true;
      }
      return false;
    });
  }

  /** Retries the call until the cluster answers. */
  async call<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    request: I,
    timeoutMs = STEP_TIMEOUT_MS,
  ): Promise<O> {
    for (;;) {
      const answer = await this.#attempt(method, request, timeoutMs);
      if (answer !== null) return answer;
    }
  }

  /** Ends the session, so that the next ctl need not wait. If the cluster does not answer, that one waits. */
  async release(): Promise<void> {
    clearTimeout(this.#heartbeat);
    this.#lost.abort();
    if (this.status?.session !== this.#session || this.status.driver === '') return;
    const options = { timeoutMs: RELEASE_TIMEOUT_MS };
    await this.#client.call(methods.step, this.#request({ release: true }), options).catch(() => undefined);
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#steps.then(work);
    this.#steps = done.catch(() => undefined);
    return done;
  }

  /** Null, after a pause, if the cluster has not answered. */
  async #attempt<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    request: I,
    timeoutMs: number,
  ): Promise<O | null> {
    const { signal } = this;
    try {
      return await this.#client.call(method, request, { timeoutMs, signal, retry: 'at-least-once' });
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ClientError)) throw error;
      if (error.code !== 'UNAVAILABLE' && error.code !== 'DEADLINE_EXCEEDED') throw refusalOf(error);
      this.#reporter.waiting(`Waiting for this cluster: ${describeError(error)}`);
    }
    return sleep(RETRY_MS, null, { signal });
  }

  #request(step: Step): MigrationStepRequest {
    const sourceRevision = this.#sourceRevision();
    return { session: this.#session, sequence: ++this.#sequence, sourceRevision, atMs: 0, ...step };
  }

  #beat(): void {
    if (this.signal.aborted) return;
    this.#heartbeat = setTimeout(() => {
      this.step({}).then(
        () => this.#beat(),
        (error: unknown) => this.#lost.abort(error),
      );
    }, HEARTBEAT_MS);
  }

  /** Watches its steps, since the clocks of two machines may differ. */
  async #outwait(rival: MigrationStatus): Promise<void> {
    if (rival.driver === '' || rival.silentMs > 2 * RIVAL_SILENCE_MS) return;
    this.#reporter.waiting(`Waiting to see whether the ctl on ${rival.driver} still runs`);
    for (const untilMs = performance.now() + RIVAL_SILENCE_MS; performance.now() < untilMs;) {
      await sleep(RETRY_MS, undefined, { signal: this.signal });
      await this.refresh();
      const { driver = '', session, sequence } = this.status ?? {};
      if (driver === '') return;
      if (session !== rival.session || sequence !== rival.sequence) {
        throw new CtlError(ExitCode.error, `another ctl runs this migration, on ${driver}; see "ctl migrate status"`);
      }
    }
  }
}

export async function migrationStatusOf(client: Client): Promise<MigrationStatusResponse> {
  try {
    return await client.call(methods.status, {});
  } catch (error) {
    if (!(error instanceof ClientError) || error.code !== 'UNIMPLEMENTED') throw error;
    const reason =
      client.serverKind === 'etcd'
        ? 'is an etcd; --endpoints must name the Understudy cluster'
        : 'runs a release that cannot migrate from a running etcd';
    throw new CtlError(ExitCode.badFeature, `${error.endpoint} ${reason}`);
  }
}

function refusalOf(cause: ClientError): CtlError {
  const { message } = cause;
  const remedy = REMEDIES[etcdErrorName(message) ?? ''];
  return new CtlError(ExitCode.error, remedy === undefined ? message : `${message}; ${remedy}`, { cause });
}
