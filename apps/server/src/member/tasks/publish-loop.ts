/**
 * A member publishes its record through the log: name, client URLs, zone, data directory, incarnation and the versions
 * that it supports. It tries again at every change of leader and every second, until the record is applied.
 */
import { isDeepStrictEqual } from 'node:util';
import { commands, type Incarnation, type MemberRecord } from '@understudy/state-machine';
import { PROTOCOL_MAX, PROTOCOL_MIN } from '@understudy/transport-ws';
import type { Logger } from '../../telemetry/logger.js';
import { ETCD_API_VERSION } from '../../version.js';
import { deferred } from '../deferred.js';
import type { Member } from '../member.js';
import { repeat } from '../repeat.js';

const RETRY_MS = 1000;

export interface PublishedDirectory {
  readonly id: string;
  readonly life: Incarnation;
  /** The version of the oldest release that opens it; default 2. */
  readonly version?: number;
}

export class PublishLoop {
  readonly #member: Member;
  readonly #directory: PublishedDirectory;
  readonly #logger: Logger;
  /** Called if the cluster has this id with another data directory: this member must not serve. */
  readonly #onOtherDirectory: () => void;
  readonly stop: () => void;
  #trying = false;
  readonly #joined = deferred<void>();
  /** Resolves when the cluster knows this member as it is now. Pending for ever if it is stopped before. */
  readonly joined = this.#joined.promise;

  constructor(member: Member, directory: PublishedDirectory, logger: Logger, onOtherDirectory: () => void) {
    this.#member = member;
    this.#directory = directory;
    this.#logger = logger;
    this.#onOtherDirectory = onOtherDirectory;
    this.stop = repeat(member, RETRY_MS, () => this.poke());
    this.poke();
  }

  /** To be called after a change that may let it succeed. */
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

  /** Without `--zone`, the zone that was set when the member was added stays. */
  #zone(known: MemberRecord): string {
    const { zone } = this.#member.config;
    return zone === '' ? known.zone : zone;
  }

  #protocol({ protocol, addedAtMs }: MemberRecord): MemberRecord['protocol'] {
    const { maxClusterVersion } = this.#member.config;
    const isAsBootstrapped = protocol === null && (addedAtMs === 0 || this.#wasBootstrappedWithThisRelease);
    const sinceMs = protocol?.max === PROTOCOL_MAX ? protocol.versions?.sinceMs : undefined;
    const versions = {
      min: Math.min(this.#directory.version ?? 2, maxClusterVersion),
      max: maxClusterVersion,
      sinceMs: sinceMs ?? (isAsBootstrapped ? 0 : Date.now()),
    };
    return { min: PROTOCOL_MIN, max: PROTOCOL_MAX, api: ETCD_API_VERSION, versions };
  }

  /** If true, a member that joins before the version is raised has no earlier release to downgrade to. */
  get #wasBootstrappedWithThisRelease(): boolean {
    const founders = this.#member.state.members.list().filter(({ addedAtMs }) => addedAtMs === 0);
    const published = founders.flatMap(({ protocol }) => protocol ?? []);
    return (
      published.length > 0 && published.every(({ max, versions }) => max === PROTOCOL_MAX && versions?.sinceMs === 0)
    );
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
    const outcome = await this.#member.propose(commands.publishMember, record);
    if (outcome.ok) {
      this.#logger.info({ clientUrls: record.clientUrls }, 'published this member to the cluster');
      this.#joined.resolve();
    } else if (outcome.reason === 'other-directory') this.#onOtherDirectory();
  }
}
