/**
 * Follows the StatefulSet of this pod, which needs `get` on that one object. Without an answer the number of replicas is
 * unknown: an old one is never used, so nothing changes.
 */
import { setTimeout } from 'node:timers/promises';
import { withTimeout } from '@understudy/waiting';
import { ordinalIn, type StatefulSetConfig } from '../config/pod-options.js';
import type { Environment } from '../environment.js';
import type { Logger } from '../telemetry/logger.js';
import { API_TIMEOUT_MS, KubernetesApi } from './api.js';
import { type Labels, RecordStore } from './cluster-record.js';
import { Denial } from './denial.js';
import { StorageDefaults } from './storage-defaults.js';

export interface Scale {
  /** `spec.replicas` */
  readonly replicas: number;
  /** `status.replicas`: the pods that exist, with those that are being stopped. */
  readonly pods: number;
  /** False while `pods` is of an earlier `spec`. */
  readonly isObserved: boolean;
  /** With `OrderedReady`, a pod is made only when the one before it is ready. */
  readonly isParallel: boolean;
  /** The uid of the StatefulSet, if its volumes are deleted with it. */
  readonly volumeOwnerUid?: string | undefined;
  /** `spec.selector.matchLabels`, which Kubernetes puts on the volume claims. */
  readonly volumeLabels?: Labels | undefined;
}

/** The scale, or in words why it is not known. */
export type Reading = Scale | string;

const INTERVAL_MS = 2000;
/** One request may fail without effect. */
const FRESH_MS = 2 * (INTERVAL_MS + API_TIMEOUT_MS);
/** A voter that is scaled away must not miss that because of one failed request. */
const REFRESH = { withinMs: API_TIMEOUT_MS, pauseMs: 250 } as const;

export class StatefulSet {
  readonly maxVoters: number;
  readonly pod: StatefulSetConfig;
  readonly record: RecordStore;
  readonly storageDefaults: StorageDefaults;
  readonly #api: KubernetesApi;
  readonly #logger: Logger;
  readonly #denial = new Denial();
  readonly #abort = new AbortController();
  /** `askedAtMs` is on the clock of `performance.now()`. */
  #last: { readonly scale: Scale; readonly askedAtMs: number } | null = null;
  #isDeleted = false;
  #logged = '';

  /** It reads until `stop` is called. */
  constructor(deps: { readonly environment: Environment; readonly logger: Logger }, config: StatefulSetConfig) {
    this.#api = new KubernetesApi(deps.environment, config);
    this.#logger = deps.logger;
    this.pod = config;
    this.record = new RecordStore(this.#api, config);
    this.storageDefaults = new StorageDefaults({
      disk: deps.environment.disk,
      logger: deps.logger,
      record: this.record,
    });
    this.maxVoters = config.maxVoters;
    void this.#follow();
  }

  stop(): void {
    this.#abort.abort();
  }

  /** Null unless the API has answered within the last seconds. */
  get scale(): Scale | null {
    const last = this.#last;
    return last === null || performance.now() - last.askedAtMs > FRESH_MS ? null : last.scale;
  }

  /** It is being deleted, or the API keeps refusing to show it, as after the release with its Role was uninstalled. */
  get isDeleted(): boolean {
    return this.#isDeleted;
  }

  /** All of its pods stop. */
  get isStopping(): boolean {
    return this.#isDeleted || this.wanted() === 0;
  }

  wanted(): number | null {
    return this.scale?.replicas ?? null;
  }

  ordinalOf({ peerUrls }: { readonly peerUrls: readonly string[] }): number | null {
    return peerUrls.map((url) => ordinalIn(this.pod, url)).find((ordinal) => ordinal !== null) ?? null;
  }

  /** Reads until the API answers, for a few seconds at most. */
  async refresh(): Promise<void> {
    const done = new AbortController();
    const { signal } = done;
    const poll = async (): Promise<void> => {
      while (typeof (await this.read()) === 'string' && !this.#isDeleted) {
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
    const { name } = this.pod;
    const isKnown = typeof reading !== 'string';
    const text = isKnown
      ? `StatefulSet ${name} asks for ${reading.replicas} ${reading.replicas === 1 ? 'replica' : 'replicas'}`
      : `the replicas of StatefulSet ${name} are not known, so the size stays as it is: ${reading}`;
    if (text !== this.#logged) this.#logger[isKnown ? 'info' : 'warn'](text);
    this.#logged = text;
  }

  async #ask(): Promise<Reading> {
    const { name } = this.pod;
    const { status, json, namespace } = await this.#denial.observe(this.#api.request('statefulsets', name));
    const object = (json ?? {}) as ApiObject;
    this.#isDeleted = status === 404 || this.#denial.isLasting || object.metadata?.deletionTimestamp !== undefined;
    return status === 200 ? scaleIn(object) : refusalOf(status, name, namespace);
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
  readonly metadata?: { readonly generation?: number; readonly uid?: string; readonly deletionTimestamp?: string };
  readonly spec?: {
    replicas?: number;
    selector?: { matchLabels?: Labels };
    podManagementPolicy?: string;
    ordinals?: { start?: number };
    persistentVolumeClaimRetentionPolicy?: { whenDeleted?: string };
  };
  readonly status?: { readonly replicas?: number; readonly observedGeneration?: number };
}

function scaleIn({ metadata, spec, status }: ApiObject): Reading {
  const replicas = spec?.replicas;
  const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
  if (!isCount(replicas)) return 'the answer of the API has no spec.replicas';
  if ((spec?.ordinals?.start ?? 0) !== 0) return 'its spec.ordinals.start must be 0';
  return {
    replicas,
    pods: isCount(status?.replicas) ? status.replicas : 0,
    isObserved: (status?.observedGeneration ?? Infinity) >= (metadata?.generation ?? 0),
    isParallel: spec?.podManagementPolicy !== 'OrderedReady',
    volumeOwnerUid: spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete' ? metadata?.uid : undefined,
    volumeLabels: spec?.selector?.matchLabels,
  };
}
