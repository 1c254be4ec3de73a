/** Kubernetes' API on loopback, with the StatefulSet `db` and its cluster record, and a service account for them. */
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Authority } from '@understudy/testbed';

interface ConfigMap {
  readonly metadata: { readonly resourceVersion?: string; readonly ownerReferences?: readonly object[] };
  readonly data: Readonly<Record<string, string>>;
}

type Answer = [status: number, body?: object];

export class ApiServer {
  replicas = 3;
  /** `status.replicas`; by default as many as are wanted. */
  pods: number | undefined;
  /** In place of the answer: a status, or no answer at all. */
  fault: number | 'silent' | null = null;
  whenDeleted: 'Retain' | 'Delete' = 'Retain';
  record: ConfigMap | undefined;
  /** False for a Role without a rule for the record. */
  allowsRecord = true;
  /** Method and path of each request. */
  readonly requests: string[] = [];
  readonly accountDir: string;
  readonly #server: Server;
  #token = '';
  #namespace = '';
  #version = 0;

  private constructor(directory: string) {
    const authority = new Authority(directory, 'kubernetes');
    const { certFile, keyFile } = authority.sign('api');
    this.accountDir = join(directory, 'account');
    mkdirSync(this.accountDir);
    copyFileSync(authority.caFile, join(this.accountDir, 'ca.crt'));
    this.moveTo('shop');
    this.rotateToken();
    this.#server = createServer(
      { cert: readFileSync(certFile), key: readFileSync(keyFile) },
      async (request, response) => {
        this.requests.push(`${request.method} ${request.url}`);
        if (this.fault === 'silent') return;
        const [status, body = {}] =
          this.fault === null ? this.#answer(request, await text(request).catch(() => '')) : [this.fault];
        response.writeHead(status).end(JSON.stringify(body));
      },
    );
  }

  #answer({ method, url = '', headers }: IncomingMessage, body: string): Answer {
    if (headers.authorization !== `Bearer ${this.#token}`) return [401];
    const [path] = url.split('?');
    if (path === `/apis/apps/v1/namespaces/${this.#namespace}/statefulsets/db`) {
      const { replicas, pods = replicas, whenDeleted } = this;
      const spec = {
        replicas,
        selector: { matchLabels: { app: 'db' } },
        podManagementPolicy: 'Parallel',
        persistentVolumeClaimRetentionPolicy: { whenDeleted },
      };
      return [200, { metadata: { uid: 'uid-of-db' }, spec, status: { replicas: pods } }];
    }
    if (!this.allowsRecord || path !== `/api/v1/namespaces/${this.#namespace}/configmaps/db-cluster`) return [403];
    if (method === 'GET') return this.record === undefined ? [404] : [200, this.record];
    return body === '' ? [400] : this.#patch(headers['content-type'], JSON.parse(body));
  }

  #patch(type: string | undefined, { metadata, data }: ConfigMap): Answer {
    const before = this.record;
    if (before === undefined && type !== 'application/apply-patch+yaml') return [404];
    const conflicts =
      metadata.resourceVersion === undefined
        ? Object.entries(data).some(([name, value]) => (before?.data[name] ?? value) !== value)
        : before?.metadata.resourceVersion !== metadata.resourceVersion;
    if (conflicts) return [409];
    this.#version += 1;
    this.record = {
      metadata: { ...before?.metadata, ...metadata, resourceVersion: String(this.#version) },
      data: { ...before?.data, ...data },
    };
    return [before === undefined ? 201 : 200, this.record];
  }

  /** The objects are restored under this namespace. */
  moveTo(namespace: string): void {
    this.#namespace = namespace;
    writeFileSync(join(this.accountDir, 'namespace'), namespace);
  }

  static async start(directory: string): Promise<ApiServer> {
    const api = new ApiServer(directory);
    await once(api.#server.listen(0, '127.0.0.1'), 'listening');
    return api;
  }

  /** What the kubelet gives each pod. */
  get env() {
    const { port } = this.#server.address() as AddressInfo;
    return { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(port) };
  }

  /** The former one is refused from now on. */
  rotateToken(): void {
    this.#token += 't';
    writeFileSync(join(this.accountDir, 'token'), `${this.#token}\n`);
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
