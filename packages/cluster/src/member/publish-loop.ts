/**
 * A member publishes its record through the log: name, client URLs, zone, data directory, incarnation and the versions
 * that it supports. It tries again at every change of leader and every second, until the record is applied.
 */

import { isDeepStrictEqual } from 'node:util';
import { type MemberRejection, rejectionByState } from '../peers/rejection.js';
import { publishedProtocol } from '../records/cluster-version.js';
import type { Incarnation, MemberRecord, ProtocolRange } from '../records/member-record.js';
import type { Logger } from '../runtime/logger.js';
import { repeat } from '../runtime/repeat.js';
import type { LocalMember } from './local-member.js';
import type { ClusterMember } from './start-member.js';

const RETRY_MS = 1000;

export interface PublishedDirectory {
  readonly id: string;
  readonly life: Incarnation;
  /** The version of the oldest release that opens the directory. */
  readonly version: number;
}

export class PublishLoop {
  readonly #member: LocalMember;
  readonly #directory: PublishedDirectory;
  readonly #logger: Logger;
  /** Called if the cluster has this id with another data directory: this member must not serve. */
  readonly #onOtherDirectory: () => void;
  readonly stop: () => void;
  #trying = false;
  readonly #joined = Promise.withResolvers<void>();
  /** Resolves when the cluster knows this member as it is now. Pending for ever if it is stopped before. */
  readonly joined = this.#joined.promise;

  constructor(member: LocalMember, directory: PublishedDirectory, logger: Logger, onOtherDirectory: () => void) {
    this.#member = member;
    this.#directory = directory;
    this.#logger = logger;
    this.#onOtherDirectory = onOtherDirectory;
    this.stop = repeat(member, RETRY_MS, () => this.poke());
    this.poke();
  }

  /** To be called after a change that may let the publication succeed. */
  poke(): void {
    if (this.#trying || this.#member.node.leader === 0) return;
    const known = this.#member.state.members.get(this.#member.id);
    if (known === undefined) return;
    if (this.#isPublished(known)) {
      this.#joined.resolve();
      return;
    }
    this.#trying = true;
    this.#publish(known)
      .catch((error: unknown) => this.#logger.debug({ err: error }, 'could not publish this member yet'))
      .finally(() => {
        this.#trying = false;
      });
  }

  #isPublished(known: MemberRecord): boolean {
    const { config } = this.#member;
    return (
      known.name === config.name &&
      known.directoryId === this.#directory.id &&
      // The record of a later incarnation is never replaced by an earlier one.
      (known.life?.bootCount ?? 0) >= this.#directory.life.bootCount &&
      known.zone === this.#zone(known) &&
      isDeepStrictEqual(known.protocol, this.#protocol(known)) &&
      known.clientUrls.join() === config.advertiseClientUrls.join()
    );
  }

  #protocol(known: MemberRecord): ProtocolRange {
    const { state, config } = this.#member;
    const limits = { min: this.#directory.version, max: config.maxClusterVersion };
    return publishedProtocol(known, state.members.list(), this.#member.publishedCode(), limits);
  }

  /** If none is configured, the zone that was set when the member was added stays. */
  #zone(known: MemberRecord): string {
    const { zone } = this.#member.config;
    return zone === '' ? known.zone : zone;
  }

  async #publish(known: MemberRecord): Promise<void> {
    const { config } = this.#member;
    const record: MemberRecord = {
      ...known,
      name: config.name,
      clientUrls: config.advertiseClientUrls,
      directoryId: this.#directory.id,
      life: this.#directory.life,
      zone: this.#zone(known),
      protocol: this.#protocol(known),
    };
    const outcome = await this.#member.changeTable('publishMember', record);
    if (outcome.ok) {
      this.#logger.info({ clientUrls: record.clientUrls }, 'published this member to the cluster');
      this.#joined.resolve();
    } else if (outcome.reason === 'other-directory') this.#onOtherDirectory();
  }
}

/** Keeps the record of a member up to date, and reports if its own state shows that it was removed or rolled back. */
export function publishMember(
  member: LocalMember,
  { directoryId, life, log }: ClusterMember,
  onRejected: (why: MemberRejection) => void,
): PublishLoop {
  const { id, node, state, logger } = member;
  const directory = { id: directoryId, life, version: log.format };
  const loop = new PublishLoop(member, directory, logger, () => onRejected('other-directory'));
  node.on('leader-change', () => loop.poke());
  state.on('members', () => {
    loop.poke();
    const why = rejectionByState(id, life, state);
    if (why !== null) onRejected(why);
  });
  return loop;
}
