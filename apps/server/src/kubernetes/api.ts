/**
 * Requests to Kubernetes' API, in the pod's namespace and with its service account. Token and CA are read for each
 * request, since the kubelet replaces them.
 */
import { join } from 'node:path';
import { fetchAnswer } from '@understudy/cluster/internal/peers';
import { readText } from '@understudy/store/internal';
import type { StatefulSetConfig } from '../config/pod-options.js';
import type { Environment } from '../environment.js';

export const API_TIMEOUT_MS = 5000;

const GROUPS = { statefulsets: 'apis/apps/v1', configmaps: 'api/v1' } as const;

export interface Patch {
  readonly type: 'apply-patch+yaml' | 'merge-patch+json';
  readonly fieldManager: string;
  readonly body: object;
}

export interface ApiAnswer {
  readonly status: number;
  /** Null unless the status is 200. */
  readonly json: unknown;
  readonly namespace: string;
}

export class KubernetesApi {
  readonly #environment: Environment;
  readonly #config: StatefulSetConfig;

  constructor(environment: Environment, config: StatefulSetConfig) {
    this.#environment = environment;
    this.#config = config;
  }

  /** Where the pod runs. Rejects if it has no service account. */
  namespace(): Promise<string> {
    return this.#accountFile('namespace');
  }

  /** Gets an object, or patches it. Rejects if there is no answer, with a message for the operator. */
  async request(resource: keyof typeof GROUPS, name: string, patch?: Patch): Promise<ApiAnswer> {
    const { apiUrl } = this.#config;
    const token = await this.#accountFile('token');
    const ca = await this.#accountFile('ca.crt');
    const namespace = await this.namespace();
    const { connect, lookup } = this.#environment.network;
    const url = `${apiUrl}/${GROUPS[resource]}/namespaces/${encodeURIComponent(namespace)}/${resource}/${name}`;
    try {
      const { status, json } = await fetchAnswer(patch ? `${url}?fieldManager=${patch.fieldManager}` : url, {
        timeoutMs: API_TIMEOUT_MS,
        dial: { connect, lookup, tls: { ca, allowPartialTrustChain: true } },
        headers: {
          authorization: `Bearer ${token}`,
          accept: 'application/json',
          ...(patch && { 'content-type': `application/${patch.type}` }),
        },
        ...(patch && { method: 'PATCH', body: JSON.stringify(patch.body) }),
      });
      return { status, json, namespace };
    } catch (cause) {
      throw new Error(`the API at ${apiUrl} cannot be asked: ${(cause as Error).message}`, { cause });
    }
  }

  async #accountFile(name: string): Promise<string> {
    const path = join(this.#config.accountDir, name);
    const text = (await readText(path, this.#environment.disk))?.trim() ?? '';
    if (text === '') throw new Error(`${path} is missing or empty; the pod needs automountServiceAccountToken`);
    return text;
  }
}
