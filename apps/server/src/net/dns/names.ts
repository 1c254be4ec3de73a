/**
 * Looks up names for connections to other machines. Node's own look-up runs on the threads that write to disk: an
 * unreachable name server blocks them, and a slow disk delays it. So on Linux, /etc/hosts is read and the name servers
 * are asked here. The system is asked only for what it alone can know, one name at a time. No answer is kept.
 */
import type { LookupAddress, SrvRecord } from 'node:dns';
import { lookup as lookupBySystem, resolveSrv } from 'node:dns/promises';
import { readFileSync, statSync } from 'node:fs';
import { isIP, type LookupFunction } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { type Answer, NameServers, type Question } from './name-servers.js';
import { hasOtherSources, parseHosts, parseResolvConf } from './system-files.js';

type Addresses = readonly LookupAddress[];

const ADDRESS_QUESTIONS: readonly Question<LookupAddress>[] = [
  async (resolver, name) => (await resolver.resolve4(name)).map((address) => ({ address, family: 4 })),
  async (resolver, name) => (await resolver.resolve6(name)).map((address) => ({ address, family: 6 })),
];

const LOOPBACK: Addresses = [
  { address: '127.0.0.1', family: 4 },
  { address: '::1', family: 6 },
];

export interface NamesDeps {
  /** The folder with `hosts`, `resolv.conf` and `nsswitch.conf`; null if the system has its settings elsewhere. */
  readonly etc: string | null;
  readonly askSystem: (host: string) => Promise<Addresses>;
}

export class Names {
  readonly #askSystem: NamesDeps['askSystem'];
  readonly #files: ReturnType<typeof filesIn> | null;
  readonly #servers = new NameServers();
  readonly #running = new Map<string, Promise<Addresses>>();
  #lastOfSystem: Promise<unknown> = Promise.resolve();

  constructor({ etc, askSystem }: NamesDeps) {
    this.#askSystem = askSystem;
    this.#files = etc === null ? null : filesIn(etc);
  }

  /**
   * Resolves with at least one address. Rejects with code ENOTFOUND if there is no such host, and EAI_AGAIN if no name
   * server answers.
   */
  addresses(host: string): Promise<Addresses> {
    if (isIP(host) !== 0) return Promise.resolve([{ address: host, family: isIP(host) }]);
    const name = host.toLowerCase();
    const running = this.#running.get(name) ?? this.#find(name).finally(() => this.#running.delete(name));
    this.#running.set(name, running);
    return running;
  }

  /** The names in the file of hosts, in lower case. */
  listedHosts(): ReadonlyMap<string, Addresses> {
    return this.#files?.hosts() ?? new Map();
  }

  /** SRV records. Rejects like `addresses`, or with code ENODATA. */
  async services(name: string): Promise<readonly SrvRecord[]> {
    if (this.#files === null) return resolveSrv(name);
    const question: Question<SrvRecord> = (resolver, candidate) => resolver.resolveSrv(candidate);
    return this.#recordsOf(name, await this.#servers.search(name, [question], this.#files.settings()));
  }

  /** The option `lookup` of `net.connect`, and of all that builds on it. */
  readonly lookup: LookupFunction = (host, { all }, done) => {
    this.addresses(host).then(
      (found) => {
        const [{ address, family }] = found as [LookupAddress];
        // Outside the promise, so that an error of the caller is not taken for a rejection.
        process.nextTick(() => (all === true ? done(null, [...found]) : done(null, address, family)));
      },
      (error: Error) => process.nextTick(done, error),
    );
  };

  async #find(name: string): Promise<Addresses> {
    const files = this.#files;
    if (files === null) return this.#ofSystem(name);
    const bare = name.replace(/\.$/, '');
    const listed = files.hosts().get(bare) ?? (/(^|\.)localhost$/.test(bare) ? LOOPBACK : undefined);
    const answer = listed ?? (await this.#servers.search(name, ADDRESS_QUESTIONS, files.settings()));
    const isUnknown = answer === 'failed' || (answer !== 'silent' && answer.length === 0);
    if (isUnknown && files.hasOtherSources()) return this.#ofSystem(name);
    return ofUsableFamily(this.#recordsOf(name, answer));
  }

  #ofSystem(name: string): Promise<Addresses> {
    const found = this.#lastOfSystem.then(() => this.#askSystem(name));
    this.#lastOfSystem = found.catch(() => undefined);
    return found;
  }

  #recordsOf<Found>(name: string, answer: Answer<Found>): readonly Found[] {
    if (typeof answer !== 'string' && answer.length > 0) return answer;
    const servers = this.#files?.settings().servers.join(', ');
    const [code, why] =
      typeof answer !== 'string'
        ? ['ENOTFOUND', 'there is no such name']
        : ['EAI_AGAIN', `the name servers ${answer === 'silent' ? 'do not answer' : 'fail'} (${servers})`];
    throw Object.assign(new Error(`look-up of ${name}: ${code}, ${why}`), { code, hostname: name });
  }
}

export const systemNames = new Names({
  etc: process.platform === 'linux' ? '/etc' : null,
  askSystem: (host) => lookupBySystem(host, { all: true }),
});

function filesIn(etc: string) {
  return {
    hosts: parsedFile(join(etc, 'hosts'), parseHosts),
    settings: parsedFile(join(etc, 'resolv.conf'), (text) => parseResolvConf(text, process.env, hostname())),
    hasOtherSources: parsedFile(join(etc, 'nsswitch.conf'), hasOtherSources),
  };
}

/** Reads the file again if it has changed; one that cannot be read is empty. Synchronous, to need no thread. */
function parsedFile<Parsed>(path: string, parse: (text: string) => Parsed): () => Parsed {
  let last: { readonly version: string; readonly parsed: Parsed } | null = null;
  return () => {
    try {
      const { ino, size, ctimeMs } = statSync(path);
      const version = `${ino} ${size} ${ctimeMs}`;
      if (last?.version !== version) last = { version, parsed: parse(readFileSync(path, 'utf8')) };
      return last.parsed;
    } catch {
      return parse('');
    }
  };
}

/** As the system does: a machine with addresses of one family only gets those of that family, if the host has some. */
function ofUsableFamily(found: Addresses): Addresses {
  if (found.every(({ family }) => family === found[0]?.family)) return found;
  try {
    const own = Object.values(networkInterfaces()).flat();
    const usable = found.filter(({ family }) => own.some((one) => !one?.internal && one?.family === `IPv${family}`));
    return usable.length > 0 ? usable : found;
  } catch {
    // A sandbox may hide the interfaces.
    return found;
  }
}
