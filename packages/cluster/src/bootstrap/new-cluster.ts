/**
 * The rules for a new cluster with random ids, once no answer knows a cluster. Each machine that counts must
 * have answered that it never had one: an unreachable machine may have all the data. Then exactly one machine
 * bootstraps, and the other initial members join when it reports them. Pure.
 */

import { createHash } from 'node:crypto';
import type { Answer } from '../peers/discovery.js';
import { bootstrapMemberId, loneClusterId } from '../records/member-id.js';
import { type MemberRecord, newMemberRecord } from '../records/member-record.js';
import { type BootstrapOptions, type MemberPlan, type Wait, waitFor } from './decision.js';
import { type InitialMachine, initialMembers } from './initial-members.js';

/** Null if enough of the list has answered. */
export function waitForList(
  machines: readonly Answer[],
  { needsInitialOnly, initialUrls }: BootstrapOptions,
): Wait | null {
  return waitForAll(
    machines.filter(({ kind, url }) => kind !== 'silent' || !needsInitialOnly || initialUrls.includes(url)),
  );
}

/**
 * Machines with different initial members could each count a shared one, and bootstrap two clusters. So a waiting machine
 * announces a digest of its initial members. Null if those agree. The rest of the list counts unless it is a minority.
 */
export function waitForSameList(machines: readonly Answer[], options: BootstrapOptions): Wait | null {
  const { initialUrls, listDigests, advice } = options;
  if (listDigests === 'unused') return null;
  const own = listDigest(initialUrls);
  const restCounts = 2 * initialUrls.length <= machines.length + 1;
  const differing = machines.filter((answer) => {
    if (answer.kind !== 'none' || answer.view === own) return false;
    const isInitial = initialUrls.includes(answer.url);
    return answer.view === undefined ? isInitial && listDigests === 'required' : isInitial || restCounts;
  });
  if (differing.length === 0) return null;
  const urls = differing.map(({ url }) => url).join(', ');
  return waitFor(
    `the initial members of this machine differ from those of ${urls}; give all machines the same ${advice.list}`,
  );
}

/** Identifies a list of initial members, in any order. */
export function listDigest(initialUrls: readonly string[]): string {
  return createHash('sha256').update(initialUrls.toSorted().join()).digest('hex').slice(0, 16);
}

/** What a machine with an objection announces. It differs from the digest of every list. */
export const NO_LIST = listDigest([]);

/** Null unless another machine has an objection: see `ProbeResult.objection`. */
export function waitForObjections(machines: readonly Answer[]): Wait | null {
  const urls = machines.filter((answer) => answer.kind === 'none' && answer.view === NO_LIST).map(({ url }) => url);
  if (urls.length === 0) return null;
  return waitFor(`these machines do not agree to a bootstrap yet, and their logs say why: ${urls.join(', ')}`);
}

/** The waiting initial member with the lowest URL bootstraps: the lists of the machines may have different orders. */
export function bootstrapByList(machines: readonly Answer[], options: BootstrapOptions): MemberPlan | Wait {
  const { peerUrls: ownUrls, initialUrls, nonce } = options;
  const others = machinesAt(initialUrls, machines);
  const waiting = others.filter(({ registration }) => registration !== '').flatMap(({ peerUrls }) => peerUrls);
  const [first = ''] = [...ownUrls, ...waiting].sort();
  return ownUrls.includes(first) ? planBootstrap(ownUrls, others, nonce) : waitForBootstrapBy(first);
}

/** Null if each of the machines has said whether it had a cluster. */
export function waitForAll(machines: readonly Answer[]): Wait | null {
  const missing = machines.filter((answer) => 'cause' in answer);
  if (missing.length === 0) return null;
  const causes = missing.map(({ url, cause }) => `${url} (${cause})`);
  return {
    kind: 'wait',
    reason: `a cluster is bootstrapped only when these machines have answered that they never had one: ${causes.join(', ')}`,
    topic: missing.map(({ url, kind }) => `${url} ${kind}`).join(),
  };
}

export function waitForBootstrapBy(peerUrl: string): Wait {
  return waitFor(`all machines have answered, and ${peerUrl} bootstraps the cluster`);
}

export function machinesAt(urls: readonly string[], machines: readonly Answer[]): InitialMachine[] {
  return machines.flatMap((answer) =>
    answer.kind === 'none' && urls.includes(answer.url)
      ? [{ peerUrls: [answer.url], registration: answer.registration }]
      : [],
  );
}

/** Plans a cluster whose voters are this machine, at `peerUrls`, and `others`. */
export function planBootstrap(
  peerUrls: readonly string[],
  others: readonly InitialMachine[],
  nonce: string,
): MemberPlan {
  const { clusterId, members } = initialMembers([{ peerUrls, registration: nonce }, ...others]);
  const [memberId = 0] = members.filter(({ registration }) => registration === nonce).map(({ id }) => id);
  return { kind: 'bootstrap', memberId, clusterId, bootstrap: members, contacts: members, isFounding: true };
}

/**
 * Plans a cluster of one that nobody has asked for. Its id is random. Its member's id follows from the address, so that
 * the member recognises the calls of an earlier cluster that it has belonged to: see `hasGrownFromThisMember`.
 */
export function planAlone(own: InitialMachine & Pick<MemberRecord, 'name'>, token: string): MemberPlan {
  const member = newMemberRecord({ ...own, id: bootstrapMemberId(own.peerUrls, token) });
  const members = [member];
  return {
    kind: 'bootstrap',
    memberId: member.id,
    clusterId: loneClusterId(member),
    bootstrap: members,
    contacts: members,
  };
}
