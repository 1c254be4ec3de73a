/**
 * Follows the membership in the replicated state, and updates the addresses of the transport, the file of known members
 * and the configuration on disk.
 */

import type { MemberPlan } from '../bootstrap/decision.js';
import { type KnownMembersFile, knownMembers } from '../directory/known-members.js';
import { initialDirectoriesAmong } from '../identity/initial-directories.js';
import type { BootstrapIdentity } from '../peers/bootstrap-identity.js';
import { knownPeers } from '../peers/known-peers.js';
import { PeerAddresses } from '../peers/peer-addresses.js';
import { hasLeft } from '../tables/has-left.js';
import type { MemberState } from '../tables/member-state.js';
import type { OwnAddress } from './identity/own-address.js';
import type { AnyNode } from './local-member.js';

export interface MembershipWatchDeps {
  readonly plan: MemberPlan;
  readonly node: Pick<AnyNode, 'on' | 'setPeerAddresses'>;
  readonly state: Pick<MemberState, 'on' | 'emit' | 'flush' | 'members' | 'confState' | 'durable'>;
  readonly knownFile: Pick<KnownMembersFile, 'keep'>;
  readonly bootstrap: Pick<BootstrapIdentity, 'founders' | 'learn'>;
  readonly address: Pick<OwnAddress, 'isNew' | 'on'>;
}

export class MembershipWatch {
  /** The index of the configuration in force. */
  configIndex: number;
  readonly #deps: MembershipWatchDeps;
  readonly #peers: PeerAddresses;
  /** Members that were found by a search, until the membership changes. */
  #met: MemberPlan['contacts'] = [];
  /** Where members were found, which may have moved. */
  #found: ReadonlyMap<number, string> = new Map();

  /** The addresses of removed members are kept for `lingerMs`. */
  constructor(deps: MembershipWatchDeps, lingerMs: number) {
    const { node, state } = deps;
    this.#deps = deps;
    this.configIndex = state.durable.index;
    this.#peers = new PeerAddresses((all) => node.setPeerAddresses(all), lingerMs);
    deps.address.on('admitted', () => this.#updatePeers());
    state.on('members', () => this.#membersChanged());
    node.on('conf-change', ({ index }) => {
      this.configIndex = index;
      this.#flush();
    });
    this.#membersChanged();
  }

  /** Also connects to these, which are members by now: if this member was removed, one of them can confirm that. */
  meet(contacts: MemberPlan['contacts']): void {
    this.#met = contacts;
    this.#updatePeers();
  }

  foundAt(urls: ReadonlyMap<number, string>): void {
    this.#found = urls;
    this.#updatePeers();
  }

  #membersChanged(): void {
    const { plan, state, knownFile, bootstrap } = this.#deps;
    const members = state.members.list();
    this.#met = [];
    this.#updatePeers();
    bootstrap.learn(initialDirectoriesAmong(members));
    knownFile.keep({
      ...knownMembers(plan.memberId, members, state.confState),
      founders: bootstrap.founders,
      ownProtocol: state.members.get(plan.memberId)?.protocol?.max,
    });
  }

  #updatePeers(): void {
    const { plan, state, address } = this.#deps;
    // The stored addresses of a copy lead to its original.
    const peers = new Map(knownPeers(plan, state).map(({ id, urls }) => [id, { id, urls: address.isNew ? [] : urls }]));
    for (const { id, peerUrls } of this.#met) {
      const isReachable = (peers.get(id)?.urls.length ?? 0) > 0;
      if (!isReachable && !hasLeft(id, state)) peers.set(id, { id, urls: peerUrls });
    }
    for (const [id, url] of this.#found) {
      const { urls } = peers.get(id) ?? {};
      if (urls?.includes(url) === false) peers.set(id, { id, urls: [url, ...urls] });
    }
    this.#peers.set([...peers.values()]);
  }

  /**
   * The log stores the commit index with the next entry, which may come much later. A member that crashes before that
   * would restart in a joint configuration that is over, and wait for voters that are gone.
   */
  #flush(): void {
    const { state } = this.#deps;
    state.flush((error) => {
      if (error !== null) state.emit('failure', error);
    });
  }
}
