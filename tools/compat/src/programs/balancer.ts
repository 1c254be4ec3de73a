/** HAProxy with the configuration of the manual, and a line for each machine that runs. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Running } from './running.js';
import { addressOf, BALANCER_HOST, PROGRAM_HOST, type Site } from './site.js';

const PAGE = new URL('../../../../docs/clients.md', import.meta.url);

export class Balancer {
  readonly #site: Site;
  readonly #file: string;
  readonly #haproxy: Running;

  constructor(site: Site) {
    this.#site = site;
    this.#file = join(site.directory, 'haproxy.cfg');
    this.#write();
    this.#haproxy = site.spawn(BALANCER_HOST, 'haproxy', ['haproxy', '-W', '-db', '-f', this.#file]);
  }

  /** Does what the manual asks for after a machine has been added. */
  reload(): void {
    this.#write();
    this.#haproxy.signal('SIGUSR2');
  }

  #write(): void {
    const [, shown] = /^```haproxy\n(.*?)^ +server n1 /ms.exec(readFileSync(PAGE, 'utf8')) ?? [];
    if (shown === undefined) throw new Error(`${PAGE} shows no configuration of HAProxy`);
    const machines = this.#site.running.filter((n) => n !== PROGRAM_HOST);
    writeFileSync(this.#file, shown + machines.map((n) => `  server n${n} ${addressOf(n)}:2379\n`).join(''));
  }
}
