/**
 * Members with `--bootstrap`, and pods under another cluster domain, may come back with their data at other addresses,
 * even all at once. While one is missing, this looks for it behind the names of `--join`, and lets the transport dial it
 * there; the handshake decides whether it is that member. Once there is a leader, each member that has moved updates its
 * own record.
 */
import { sameUrls } from '@understudy/data-dir';
import { formatId } from '@understudy/state-machine';
import type { Config } from '../../config/config.js';
import { withHost } from '../../net/address-kinds.js';
import type { Answer } from '../../peers/discovery.js';
import type { Logger } from '../../telemetry/logger.js';
import type { OpenMember } from '../open/open-member.js';
import { repeat } from '../repeat.js';

/** How often a leader searches for a missing member. One that has only moved connects by itself. */
const SEARCH_MS = 5000;
/** While all members are connected, a search can only find a second cluster. */
const QUIET_SEARCH_MS = 30_000;

export interface AddressWatchDeps {
  readonly member: OpenMember;
  readonly logger: Logger;
  /** The answers of the machines behind the names. Never rejects. */
  readonly survey: () => Promise<readonly Answer[]>;
  /** Asks the leader to give this member these peer URLs. */
  readonly updateUrls: (peerUrls: readonly string[]) => Promise<unknown>;
}

export class AddressWatch {
  readonly stop: () => void;
  readonly #deps: AddressWatchDeps;
  readonly #peerUrls: readonly string[];
  readonly #otherClusters = new Set<string>();
  #isBusy = false;
  #searchedAtMs = performance.now();

  constructor(deps: AddressWatchDeps, config: Config) {
    this.#deps = deps;
    this.#peerUrls = config.advertisePeerUrls;
    this.stop = repeat({ node: deps.member.node, config }, config.electionTimeoutMs, () => void this.#check());
  }

  async #check(): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      if (performance.now() - this.#searchedAtMs >= this.#intervalMs) await this.#search();
      await this.#publish();
    } catch (error) {
      this.#deps.logger.debug({ err: error }, 'could not publish the new peer URL yet');
    }
    this.#isBusy = false;
  }

  /** The time between two searches. Followers need no other member than the leader. */
  get #intervalMs(): number {
    const { id, node, state, transport } = this.#deps.member;
    if (node.leader === 0) return 0;
    const isMissing = (other: number): boolean => other !== id && transport.peerDetails(other)?.connected !== true;
    return node.isLeader && state.members.list().some((record) => isMissing(record.id)) ? SEARCH_MS : QUIET_SEARCH_MS;
  }

  async #search(): Promise<void> {
    const { member, survey } = this.#deps;
    const answers = await survey();
    this.#searchedAtMs = performance.now();
    const found = new Map<number, string>();
    for (const answer of answers) {
      if (answer.kind !== 'member' || answer.machine?.memberId === undefined) continue;
      const { clusterId } = answer.report;
      const id = Number.parseInt(answer.machine.memberId, 16);
      if (clusterId !== formatId(member.clusterId)) this.#reportOther(clusterId, answer.machine.peerUrl);
      // Any machine could claim the id of a member that has no directory yet.
      else if (member.state.members.get(id)?.directoryId) found.set(id, answer.machine.peerUrl);
    }
    member.foundAt(found);
  }

  async #publish(): Promise<void> {
    const { member, logger, updateUrls } = this.#deps;
    const { id, node, state } = member;
    const own = state.members.get(id);
    if (node.leader === 0 || own === undefined || sameUrls(own.peerUrls, this.#peerUrls)) return;
    const isTaken = state.members
      .list()
      .some((other) => other.id !== id && other.peerUrls.some((url) => this.#peerUrls.includes(url)));
    if (!isTaken) {
      await updateUrls(this.#peerUrls);
      logger.info({ former: own.peerUrls, peerUrls: this.#peerUrls }, 'published the new peer URL of this member');
      return;
    }
    // Members may have exchanged their addresses, and no two records have the same. So each gives its old one up first.
    const nowhere = this.#peerUrls.map((url) => withHost(url, `moving-${formatId(id)}.invalid`));
    if (!sameUrls(own.peerUrls, nowhere)) await updateUrls(nowhere);
  }

  #reportOther(clusterId: string, peerUrl: string): void {
    if (this.#otherClusters.has(clusterId)) return;
    this.#otherClusters.add(clusterId);
    this.#deps.logger.error(
      { code: 'other-cluster', cluster: clusterId, peerUrl },
      'the machines of --join are two clusters, which share no data; keep one, and start the machines of the other with empty data directories',
    );
  }
}
