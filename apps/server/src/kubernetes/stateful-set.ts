/**
 * Reads the StatefulSet of this pod from Kubernetes' API, with the pod's service account. That is the only request, and
 * it needs `get` on that one object. Token and CA are read for each request, since the kubelet replaces them.
 * Without an answer the number of replicas is unknown: an old one is never used, so nothing changes.
 */
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { withTimeout } from '@understudy/protocol/internal';
import { readText } from '@understudy/state-machine';
import { ordinalIn, type StatefulSetConfig } from '../../config/pod-options.js';
import type { Environment } from '../../environment.js';
import { causeOf, fetchAnswer } from '../../net/fetch-json.js';
import type { Logger } from '../../telemetry/logger.js';

export interface Scale {
  /** `spec.replicas` */
  readonly replicas: number;
  /** `status.replicas`: the pods that exist, with those that are being stopped. */
  readonly pods: number;
  /** False while `pods` is of an earlier `spec`. */
  readonly isObserved: boolean;
  /** With `OrderedReady`, a pod is made only when the one before it is ready. */
  readonly isParallel: boolean;
}

/** The scale, or in words why it is not known. */
export type Reading = Scale | string;

const INTERVAL_MS = 2000;
const TIMEOUT_MS = 5000;
/** One request may fail without effect. */
const FRESH_MS = 2 * (INTERVAL_MS + TIMEOUT_MS);
/** A voter that is scaled away must not miss that because of one failed request. */
const REFRESH = { withinMs: TIMEOUT_MS, pauseMs: 250 } as const;

/** Asking again at once would give the same answer. */
const REFUSALS: ReadonlySet<number> = new Set([401, 403, 404]);

export class StatefulSet {
  readonly maxVoters: number;
  readonly #environment: Environment;
  readonly #logger: Logger;
  readonly #config: StatefulSetConfig;
  readonly #abort = new AbortController();
  /** `askedAtMs` is on the clock of `performance.now()`. */
  #last: { readonly scale: Scale; readonly askedAtMs: number } | null = null;
  /** The last request got one of `REFUSALS`, as it does when the whole release is uninstalled. */
  #isRefused = false;
  #logged = '';

  /** It reads until `stop` is called. */
  constructor(deps: { readonly environment: Environment; readonly logger: Logger }, config: StatefulSetConfig) {
    this.#environment = deps.environment;
    this.#logger = deps.logger;
    this.#config = config;
    this.maxVoters = config.maxVoters;
    void this.#follow();
  }

  stop(): void {
    this.#abort.abort();
  }

  /** Null unless the API has answered within the last seconds. */
  wanted(): number | null {
    const last = this.#last;
    return last === null || performance.now() - last.askedAtMs > FRESH_MS ? null : last.scale.replicas;
  }

  ordinalOf({ peerUrls }: { readonly peerUrls: readonly string[] }): number | null {
    return peerUrls.map((url) => ordinalIn(this.#config, url)).find((ordinal) => ordinal !== null) ?? null;
  }

  /** Reads until the API answers, for a few seconds at most. */
  async refresh(): Promise<void> {
    const done = new AbortController();
    const { signal } = done;
    const poll = async (): Promise<void> => {
      while (typeof (await this.read()) === 'string' && !this.#isRefused) {
        await setTimeout(REFRESH.pauseMs, undefined, { signal });
      }
    };
    await withTimeout(poll(), REFRESH.withinMs);
    done.abort();
  }

  /** Asks the API now. Never rejects. */
  async read(): Promise<Reading> {
    const askedAtMs = performance.now();
    const reading = await this.#ask().catch((error: Error) => error.message);
    // Answers may overtake each other.
    if (this.#abort.signal.aborted || askedAtMs < (this.#last?.askedAtMs ?? 0)) return reading;
    if (typeof reading !== 'string') this.#last = { scale: reading, askedAtMs };
    this.#log(reading);
    return reading;
  }

  async #follow(): Promise<void> {
    const { signal } = this.#abort;
    while (!signal.aborted) {
      await this.read();
      await setTimeout(INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  #log(reading: Reading): void {
    const { name } = this.#config;
    const isKnown = typeof reading !== 'string';
    const text = isKnown
      ? `StatefulSet ${name} asks for ${reading.replicas} ${reading.replicas === 1 ? 'replica' : 'replicas'}`
      : `the replicas of StatefulSet ${name} are not known, so the size stays as it is: ${reading}`;
    if (text !== this.#logged) this.#logger[isKnown ? 'info' : 'warn'](text);
    this.#logged = text;
  }

  async #ask(): Promise<Reading> {
    const { apiUrl, name } = this.#config;
    this.#isRefused = false;
    const token = await this.#accountFile('token');
    const ca = await this.#accountFile('ca.crt');
    const namespace = await this.#accountFile('namespace');
    const { connect, lookup } = this.#environment.network;
    const url = `${apiUrl}/apis/apps/v1/namespaces/${encodeURIComponent(namespace)}/statefulsets/${name}`;
    try {
      const { status, json } = await fetchAnswer(url, {
        timeoutMs: TIMEOUT_MS,
        dial: { connect, lookup, tls: { ca, allowPartialTrustChain: true } },
        headers: { authorization: `Bearer ${token}`, accept: 'application/json' },
      });
      this.#isRefused = REFUSALS.has(status);
      return status === 200 ? scaleIn(json) : refusalOf(status, name, namespace);
    } catch (error) {
      return `the API at ${apiUrl} cannot be asked: ${causeOf(error as Error, TIMEOUT_MS)}`;
    }
  }

  async #accountFile(name: string): Promise<string> {
    const path = join(this.#config.accountDir, name);
    const text = (await readText(path, this.#environment.disk))?.trim() ?? '';
    if (text === '') throw new Error(`${path} is missing or empty; the pod needs automountServiceAccountToken`);
    return text;
  }
}

function refusalOf(status: number, name: string, namespace: string): string {
  switch (status) {
    case 401:
      return 'the API does not accept the token of the service account (401)';
    case 403:
      return `the service account may not read it (403); bind it to a Role in namespace ${namespace} with the verb "get" on "statefulsets" of the group "apps", for the name "${name}"`;
    case 404:
      return `namespace ${namespace} has no StatefulSet ${name} (404)`;
    default:
      return `the API answers with status ${status}`;
  }
}

interface ApiObject {
  readonly metadata?: { readonly generation?: number };
  readonly spec?: { replicas?: number; podManagementPolicy?: string; ordinals?: { start?: number } };
  readonly status?: { readonly replicas?: number; readonly observedGeneration?: number };
}

function scaleIn(json: unknown): Reading {
  const { metadata, spec, status } = (json ?? {}) as ApiObject;
  const replicas = spec?.replicas;
  const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
  if (!isCount(replicas)) return 'the answer of the API has no spec.replicas';
  if ((spec?.ordinals?.start ?? 0) !== 0) return 'its spec.ordinals.start must be 0';
  return {
    replicas,
    pods: isCount(status?.replicas) ? status.replicas : 0,
    isObserved: (status?.observedGeneration ?? Infinity) >= (metadata?.generation ?? 0),
    isParallel: spec?.podManagementPolicy !== 'OrderedReady',
  };
}
