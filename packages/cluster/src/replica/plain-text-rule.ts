/**
 * Whether a replica that encrypts with its secret still accepts plain text. It does so only in a cluster that the last
 * release may be part of: one that this release has not bootstrapped, until the cluster version rises. A refusal is final,
 * and a file in the directory keeps it.
 */

import { join } from 'node:path';
import { writeDurably } from '@understudy/store/internal';
import { isUnused, namesIn } from '../directory/data-directory.js';
import type { ReplicaConfig } from './options.js';

/** The first cluster version whose members all encrypt. */
export const ENCRYPTED_SINCE = 6;

/**
 * In each answer of a replica: `refused`, `accepted` until the version rises, or `chosen` by `tls: false`. The last release
 * sends none.
 */
export const PLAIN_TEXT_HEADER = 'understudy-plain-text';

const FILE = 'encrypted';

export class PlainTextRule {
  /** A machine that has not met a cluster is `undecided`. It accepts no plain text, but asks those that speak nothing else. */
  state: 'undecided' | 'accepted' | 'refused' = 'undecided';
  readonly #config: Pick<ReplicaConfig, 'dataDir' | 'disk'>;
  readonly #onRefused: () => void;
  #saved: Promise<void> | null = null;

  constructor(config: Pick<ReplicaConfig, 'dataDir' | 'disk'>, onRefused: () => void) {
    this.#config = config;
    this.#onRefused = onRefused;
  }

  /** Throws DirectoryError if the directory cannot be read. */
  async load(): Promise<void> {
    const { dataDir, disk } = this.#config;
    if ((await namesIn(dataDir, disk)).includes(FILE)) {
      this.state = 'refused';
      this.#saved = Promise.resolve();
    } else if (!(await isUnused(dataDir, disk))) this.state = 'accepted';
  }

  /** Takes effect at once, and resolves when it is durable. If that fails, the next call writes the file again. */
  refuse(): Promise<void> {
    const { dataDir, disk } = this.#config;
    this.state = 'refused';
    this.#onRefused();
    this.#saved ??= writeDurably(dataDir, FILE, '', disk).catch((error: unknown) => {
      this.#saved = null;
      throw error;
    });
    return this.#saved;
  }

  /** This machine has met a cluster. It must not store anything of that cluster before this resolves. */
  async decide(acceptsPlainText: boolean): Promise<void> {
    if (this.state === 'undecided' && acceptsPlainText) this.state = 'accepted';
    else if (this.state !== 'accepted') await this.refuse();
  }

  /**
   * Runs the first step that may write a member's data. If no cluster was met before, it is that of a new one. A step that
   * fails and writes nothing leaves no file either.
   */
  async whileCreatingMember<Value>(step: () => Promise<Value>): Promise<Value> {
    if (this.state !== 'undecided') return step();
    const { dataDir, disk } = this.#config;
    await this.refuse();
    try {
      return await step();
    } catch (error) {
      if (await isUnused(dataDir, disk)) await disk.remove(join(dataDir, FILE));
      throw error;
    }
  }
}
