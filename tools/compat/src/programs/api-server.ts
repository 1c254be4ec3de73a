/** kube-apiserver, with a user who keeps creating objects and watches them. The copies on all routes share their data. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { KubeAccess } from '@understudy/testbed';
import { type Program, ROUTE_NAMES, ROUTES, type Route, urlsOf } from './program.js';
import type { Running } from './running.js';
import { addressOf, PROGRAM_HOST, type Site } from './site.js';

/** The name that `ctl certificate` must have been given. */
export const CERTIFICATE_NAME = 'kube-apiserver';
/** It does not discover members, so its list has every address that a machine may get. */
const ALL_HOSTS = Array.from({ length: PROGRAM_HOST - 1 }, (_, at) => addressOf(at + 1));

/** A create that fails is not repeated. */
const WRITER = `while sleep 0.5; do
  name=$ROUTE-$((n += 1))
  $CURL --max-time 20 --output /dev/null --json '{"metadata": {"name": "'$name'"}}' $URL && echo created $name
done`;
/** A watch that ends is resumed after its last event. */
const WATCHER = `while sleep 0.5; do
  version=$(grep -o '"resourceVersion":"[0-9]*"' watcher-$ROUTE.log | tail -n 1 | tr -dc 0-9)
  $CURL --no-buffer "$URL?watch=1&timeoutSeconds=86400&resourceVersion=\${version:-0}"
done`;

export class ApiServer implements Program {
  readonly name: string;
  readonly #server: Running;
  readonly #writer: Running;
  readonly #watcher: Running;

  constructor(site: Site, route: Route) {
    this.name = `kube-apiserver (${route})`;
    const [address, port] = [addressOf(PROGRAM_HOST), 6443 + ROUTE_NAMES.indexOf(route)];
    const directory = join(site.directory, `kubernetes-${route}`);
    mkdirSync(directory);
    const access = new KubeAccess(directory, [address], port);
    this.#server = site.spawn(PROGRAM_HOST, `kube-apiserver-${route}`, [
      'kube-apiserver',
      ...access.serverFlags,
      `--etcd-servers=${urlsOf(route === 'list' ? ALL_HOSTS : ROUTES[route])}`,
      `--etcd-cafile=${site.caFile}`,
      `--etcd-certfile=${CERTIFICATE_NAME}.crt`,
      `--etcd-keyfile=${CERTIFICATE_NAME}.key`,
      '--service-cluster-ip-range=10.96.0.0/24',
    ]);
    const variables = [
      `ROUTE=${route}`,
      `CURL=curl --fail --silent --show-error --cacert ${access.caFile} --oauth2-bearer ${access.token}`,
      `URL=https://${address}:${port}/api/v1/namespaces/default/configmaps`,
    ];
    const loop = (name: string, script: string): Running =>
      site.spawn(PROGRAM_HOST, `${name}-${route}`, ['env', ...variables, 'sh', '-c', script]);
    this.#writer = loop('writer', WRITER);
    this.#watcher = loop('watcher', WATCHER);
  }

  /** The server has worked once its watch has brought a new object of its writer. */
  mark(): () => boolean {
    const before = this.#created().length;
    return () => this.#seen().includes(this.#created()[before] ?? '');
  }

  faults(): string[] {
    const [created, seen] = [this.#created(), this.#seen()];
    const distinct = new Set(seen);
    const due = created.slice(0, created.findLastIndex((name) => distinct.has(name)) + 1);
    const missed = due.find((name) => !distinct.has(name));
    return [
      ...(missed === undefined ? [] : [`its watch has missed ${missed}`]),
      ...(distinct.size < seen.length ? ['its watch has repeated an event'] : []),
      ...this.#watcher.find(/^{"type":"ERROR".*/gm).slice(0, 1),
      ...(this.#server.hasEnded ? ['it has exited'] : []),
    ];
  }

  #created(): string[] {
    return this.#writer.find(/^created (\S+)\n/gm);
  }

  #seen(): string[] {
    return this.#watcher.find(/^{"type":"ADDED".*?"name":"(.*?)"/gm);
  }
}
