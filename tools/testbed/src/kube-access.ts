/** The certificate, keys and administrator's token of a Kubernetes API server, as files in a directory. */
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Authority, type KeyPair } from './certificates.js';
import { KubeApi } from './kube-api.js';

export class KubeAccess {
  readonly api: KubeApi;
  readonly caFile: string;
  /** The administrator's. */
  readonly token = randomUUID();
  readonly certificate: KeyPair;
  /** Make kube-apiserver listen at the first address, with these files. */
  readonly serverFlags: readonly string[];
  readonly #directory: string;
  readonly #url: string;

  /** The certificate is valid for all `addresses`. */
  constructor(directory: string, addresses: readonly [string, ...string[]], port: number) {
    this.#directory = directory;
    this.#url = `https://${addresses[0]}:${port}`;
    const ca = new Authority(directory, 'kubernetes-ca');
    this.caFile = ca.caFile;
    const extensions = [`subjectAltName=${addresses.map((address) => `IP:${address}`)}`];
    this.certificate = ca.sign('kubernetes', 'kubernetes', { extensions });
    this.api = new KubeApi(this.#url, this.token, readFileSync(this.caFile));
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const key = this.#write('accounts.key', privateKey.export({ type: 'sec1', format: 'pem' }));
    const tokens = this.#write('tokens.csv', `${this.token},admin,1,system:masters\n`);
    this.serverFlags = [
      ...[`--bind-address=${addresses[0]}`, `--secure-port=${port}`],
      ...[`--tls-cert-file=${this.certificate.certFile}`, `--tls-private-key-file=${this.certificate.keyFile}`],
      ...[`--token-auth-file=${tokens}`, '--authorization-mode=RBAC'],
      ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
      '--service-account-issuer=https://kubernetes.default.svc',
    ];
  }

  /** Writes a kubeconfig in which this is the current namespace, and returns its path. */
  kubeconfig(namespace: string): string {
    const config = {
      ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'lab' },
      contexts: [{ name: 'lab', context: { cluster: 'lab', user: 'admin', namespace } }],
      clusters: [{ name: 'lab', cluster: { server: this.#url, 'certificate-authority': this.caFile } }],
      users: [{ name: 'admin', user: { token: this.token } }],
    };
    return this.#write(`${namespace}.kubeconfig`, JSON.stringify(config));
  }

  #write(name: string, content: string | Buffer): string {
    const file = join(this.#directory, name);
    writeFileSync(file, content, { mode: 0o600 });
    return file;
  }
}
