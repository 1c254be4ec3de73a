/** Kubernetes' API on loopback, with the one StatefulSet `db` in namespace `shop`, and a service account for it. */
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Authority } from '@understudy/testbed';

const PATH = '/apis/apps/v1/namespaces/shop/statefulsets/db';

export class ApiServer {
  replicas = 3;
  /** `status.replicas`; by default as many as are wanted. */
  pods: number | undefined;
  /** In place of the answer: a status, or no answer at all. */
  fault: number | 'silent' | null = null;
  /** Method and path of each request. */
  readonly requests: string[] = [];
  readonly accountDir: string;
  readonly #server: Server;
  #token = '';

  private constructor(directory: string) {
    const authority = new Authority(directory, 'kubernetes');
    const { certFile, keyFile } = authority.sign('api');
    this.accountDir = join(directory, 'account');
    mkdirSync(this.accountDir);
    copyFileSync(authority.caFile, join(this.accountDir, 'ca.crt'));
    writeFileSync(join(this.accountDir, 'namespace'), 'shop');
    this.rotateToken();
    this.#server = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, (request, response) => {
      this.requests.push(`${request.method} ${request.url}`);
      if (this.fault === 'silent') return;
      const { replicas, pods = replicas } = this;
      const isKnown = request.headers.authorization === `Bearer ${this.#token}`;
      response.statusCode = this.fault ?? (isKnown ? (request.url === PATH ? 200 : 403) : 401);
      response.end(JSON.stringify({ spec: { replicas, podManagementPolicy: 'Parallel' }, status: { replicas: pods } }));
    });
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
