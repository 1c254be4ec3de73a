/**
 * Passwords as slow hashes (scrypt). They are computed off the event loop and only a few at a time, since each occupies
 * a thread of the pool that disk writes need too. Users that were restored from etcd keep their bcrypt hash until they
 * get a new password, so that an export can give it back.
 */

import { createHmac, randomBytes, type ScryptOptions, scrypt, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import { etcdErrors, RpcError } from '@understudy/protocol';
import { FairQueue } from '@understudy/protocol/internal';
import { Bcrypt, isBcryptHash } from './bcrypt.js';

/** scrypt's own parameters. */
export interface HashCost {
  readonly N: number;
  readonly r: number;
  readonly p: number;
}

/** The default of `--bcrypt-cost`. */
export const DEFAULT_COST = 10;
/**
 * 16 MiB of memory, and some 45 ms of a core, where bcrypt takes 70 at its default cost. A password is about as hard to guess
 * as from such a hash.
 */
const DEFAULT_HASH: HashCost = { N: 2 ** 14, r: 8, p: 1 };
const MAX_MEMORY_BYTES = 256 * 1024 * 1024;
const HASH_BYTES = 32;
const SALT_BYTES = 16;
/** Half of the threads that Node's pool has. */
const MAX_RUNNING = 2;
const MAX_WAITING = 10_000;
const MAX_PROVEN = 10_000;

/** As with bcrypt, each step doubles the time. */
export function hashCost(bcryptCost = DEFAULT_COST): HashCost {
  const factor = 2 ** (bcryptCost - DEFAULT_COST);
  const { N, r, p } = DEFAULT_HASH;
  return factor < 1 ? { N: N * factor, r, p } : { N, r, p: p * factor };
}

/** False if no password matches it, as for a user that was created without one. */
export function isUsableHash(stored: string): boolean {
  return isScryptHash(stored) || isBcryptHash(stored);
}

function isScryptHash(stored: string): boolean {
  return stored.startsWith('scrypt$');
}

export class PasswordHash {
  readonly #cost: HashCost;
  #running = 0;
  /** The waiting computations. User names take turns, so that one user's wrong password does not delay the others. */
  readonly #waiting = new FairQueue<() => void>();
  /** The hash to compare with if there is no such user, so that the answer takes as long. */
  #nobody: Promise<string> | null = null;
  /**
   * Passwords that were correct, as digests with a key of this process, so that a thousand clients of one user cost one
   * hash. A digest covers the stored hash, so it becomes invalid with the password.
   */
  readonly #proven = new Set<string>();
  /** The checks in progress, by such a digest and the name of the user. */
  readonly #checks = new Map<string, Promise<boolean>>();
  readonly #key = randomBytes(HASH_BYTES);
  readonly #bcrypt = new Bcrypt();

  /** `cost` applies to new hashes; stored ones contain their own. */
  constructor(cost: HashCost = DEFAULT_HASH) {
    this.#cost = cost;
  }

  /** `scrypt$N$r$p$salt$hash`, the last two in base64. */
  async of(password: string, signal?: AbortSignal): Promise<string> {
    const salt = randomBytes(SALT_BYTES);
    const hash = await this.#inTurn('', signal, () => derive(password, salt, this.#cost, HASH_BYTES));
    const { N, r, p } = this.#cost;
    return ['scrypt', N, r, p, salt.toString('base64'), hash.toString('base64')].join('$');
  }

  /** If `stored` is undefined, there is no such user: resolves with false after the same time as for one. */
  async matches(password: string, stored: string | undefined, signal?: AbortSignal, name = ''): Promise<boolean> {
    if (stored === undefined) this.#nobody ??= this.of('');
    const compared = stored ?? (await (this.#nobody as Promise<string>));
    if (!isUsableHash(compared)) return false;
    const isScrypt = isScryptHash(compared);
    const digest = createHmac('sha256', this.#key).update(`${compared} ${password}`).digest('base64');
    // A client whose token has ended logs in for each of its open calls. With the name, unknown users share no more than others.
    const login = `${digest} ${name}`;
    const earlier = this.#checks.get(login);
    if (earlier !== undefined) await earlier.catch(() => undefined);
    if (this.#proven.has(digest)) return true;
    const check = this.#inTurn(name, signal, async () => {
      if (this.#proven.has(digest)) return true;
      const matches = await (isScrypt ? scryptMatches(password, compared) : this.#bcrypt.matches(password, compared));
      const right = matches && stored !== undefined;
      if (right) this.#remember(digest);
      return right;
    });
    this.#checks.set(login, check);
    return check.finally(() => this.#checks.delete(login));
  }

  #remember(digest: string): void {
    const [oldest] = this.#proven;
    if (this.#proven.size >= MAX_PROVEN && oldest !== undefined) this.#proven.delete(oldest);
    this.#proven.add(digest);
  }

  /** Throws an RpcError if too many wait, or if the caller has gone when its turn comes. */
  async #inTurn<T>(name: string, signal: AbortSignal | undefined, work: () => Promise<T>): Promise<T> {
    if (this.#running >= MAX_RUNNING) {
      if (this.#waiting.size >= MAX_WAITING) throw RpcError.from(etcdErrors.tooManyRequests);
      await new Promise<void>((resolve) => this.#waiting.add(name, resolve));
    } else {
      this.#running += 1;
    }
    try {
      if (signal?.aborted === true) throw RpcError.from(etcdErrors.tooManyRequests);
      return await work();
    } finally {
      const next = this.#waiting.take();
      if (next === undefined) this.#running -= 1;
      else next();
    }
  }
}

async function scryptMatches(password: string, stored: string): Promise<boolean> {
  const [, N, r, p, salt = '', hash = ''] = stored.split('$');
  const expected = Buffer.from(hash, 'base64');
  const cost = { N: Number(N), r: Number(r), p: Number(p) };
  return timingSafeEqual(await derive(password, Buffer.from(salt, 'base64'), cost, expected.length), expected);
}

function derive(password: string, salt: Buffer, cost: HashCost, bytes: number): Promise<Buffer> {
  const options = { ...cost, maxmem: MAX_MEMORY_BYTES };
  return promisify<string, Buffer, number, ScryptOptions, Buffer>(scrypt)(password, salt, bytes, options);
}
