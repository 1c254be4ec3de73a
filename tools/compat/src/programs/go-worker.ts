/** The Go program of `clients/go/worker`. The copies on all routes share one mutex, and each watches all writes. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '@understudy/testbed';
import { run } from '../run.js';
import { LOGIN, type Program, ROUTES, type Route, urlsOf } from './program.js';
import type { Running } from './running.js';
import { PROGRAM_HOST, type Site } from './site.js';

const executable = (): string => join(cacheFolder('clients'), 'worker');

export async function buildGoWorker(): Promise<void> {
  await run(
    ['go', 'build', '-o', executable(), './worker'],
    fileURLToPath(new URL('../../clients/go/', import.meta.url)),
  );
}

export class GoWorker implements Program {
  readonly name: string;
  readonly #process: Running;

  constructor(site: Site, route: Route) {
    this.name = `the Go worker (${route})`;
    const connection = [urlsOf(ROUTES[route]), site.caFile, LOGIN.user, LOGIN.password];
    const rest = [join(site.directory, 'witness'), ...(route === 'list' ? ['sync'] : [])];
    this.#process = site.spawn(PROGRAM_HOST, `worker-${route}`, [executable(), ...connection, ...rest]);
  }

  /** The worker has worked once its watch has brought one of its new writes. */
  mark(): () => boolean {
    const before = this.#versions('wrote').length;
    return () => this.#versions('saw').includes(this.#versions('wrote')[before] ?? 0);
  }

  faults(): string[] {
    const seen = this.#versions('saw');
    const wrong = seen.findIndex((version, at) => version !== at + 1);
    return [
      ...this.#process.find(/^(?:fault|panic): (.*)/gm),
      ...(wrong < 0 ? [] : [`its watch brought version ${seen[wrong]} after ${wrong}`]),
    ];
  }

  #versions(verb: 'wrote' | 'saw'): number[] {
    return this.#process.find(new RegExp(`^${verb} (\\d+)\n`, 'gm')).map(Number);
  }
}
