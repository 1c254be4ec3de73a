/** Updates the record of a member that has moved. It does so once, and never undoes an operator's later update. */
import { sameUrls, withHost } from '../../net/urls.js';
import { formatId } from '../../records/member-id.js';
import type { Logger } from '../../runtime/logger.js';
import type { IdentityOptions } from '../local-machine.js';
import type { ClusterMember } from '../start-member.js';
import type { OwnAddress } from './own-address.js';

export interface AddressPublisherDeps {
  readonly member: ClusterMember;
  readonly logger: Logger;
  readonly address: OwnAddress;
  /** Asks the leader to give this member these peer URLs. */
  readonly updateUrls: (peerUrls: readonly string[]) => Promise<unknown>;
}

export class AddressPublisher {
  readonly #deps: AddressPublisherDeps;
  readonly #options: IdentityOptions;
  /**
   * Members may have exchanged their addresses, and no two records have the same. So each gives its old one up first.
   */
  readonly #placeholderUrls: readonly string[];
  #isDone = false;

  constructor(deps: AddressPublisherDeps, options: IdentityOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#placeholderUrls = options.peerUrls.map((url) => withHost(url, `moving-${formatId(deps.member.id)}.invalid`));
  }

  /** The URLs in this member's record if they have to be replaced; else null. */
  outdatedUrls(): readonly string[] | null {
    const { member, address } = this.#deps;
    const { peerUrls, hasDynamicAddresses } = this.#options;
    const listed = member.state.members.get(member.id)?.peerUrls;
    if (listed === undefined) return null;
    if (sameUrls(listed, peerUrls)) {
      this.#isDone = true;
      return null;
    }
    if (hasDynamicAddresses) return listed;
    // This also holds for a member that was recovered after its removal, which has no URLs.
    const hasLeft = listed.every((url) => address.formerUrls.includes(url) || this.#placeholderUrls.includes(url));
    return hasLeft && !this.#isDone ? listed : null;
  }

  /** Takes one step. Never rejects. */
  async publish(): Promise<void> {
    const { member, logger, updateUrls } = this.#deps;
    const { peerUrls } = this.#options;
    const former = this.outdatedUrls();
    if (former === null) return;
    const isTaken = member.state.members
      .list()
      .some((other) => other.id !== member.id && other.peerUrls.some((url) => peerUrls.includes(url)));
    if (isTaken && sameUrls(former, this.#placeholderUrls)) return;
    try {
      await updateUrls(isTaken ? this.#placeholderUrls : peerUrls);
      if (!isTaken) logger.info({ former, peerUrls }, 'published the new peer URL of this member');
    } catch (err) {
      logger.debug({ err }, 'could not publish the new peer URL yet');
    }
  }
}
