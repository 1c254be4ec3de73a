/**
 * Looks for a running member of 0.1.0 before a start writes anything. A member that has joined with this release asks
 * nobody. What this check misses, `FirstReleaseGuard` finds in the handshakes.
 */

import type { Disk } from '@understudy/store';
import { withTimeout } from '@understudy/waiting';
import { readLogIdentity } from '@understudy/wal-level';
import { dataDirectoryOf } from '../directory/data-directory.js';
import { readKnownMembers } from '../directory/known-members.js';
import { readStandbyInfo } from '../directory/standby-info.js';
import { relationTo } from '../identity/compare.js';
import { clusterIn, type OwnCluster } from '../identity/identity.js';
import type { Destination } from '../net/addresses.js';
import { askMachine, type MemberAnswer } from '../peers/ask-machine.js';
import { type Answer, ASK_TIMEOUT_MS, someDestinations } from '../peers/discovery.js';
import { isUpgraded } from '../peers/first-release.js';
import { ownIdentity } from './identity/own-identity.js';
import type { Dials, IdentityOptions } from './local-machine.js';

/** Once a member has answered, an unreachable one delays the start by no more than this. */
const STRAGGLER_MS = 300;

export interface FirstReleaseCheckDeps {
  readonly disk: Disk;
  readonly dials: Dials;
  /** Whether the member says that it runs 0.1.0. Its peer port does not tell, so the host must ask. Never rejects. */
  readonly runsFirstRelease: (member: MemberAnswer) => Promise<boolean>;
}

interface StoredCluster {
  /** Null if the directory belongs to no cluster yet. */
  readonly own: OwnCluster | null;
  readonly urls: readonly string[];
}

/** Resolves with the peer URL of such a member, if one answers. Never rejects. */
export async function findFirstRelease(
  { disk, dials, runsFirstRelease }: FirstReleaseCheckDeps,
  { dataDir, peerUrls, namedUrls }: Pick<IdentityOptions, 'dataDir' | 'peerUrls' | 'namedUrls'>,
): Promise<string | undefined> {
  // The start explains a directory that cannot be read.
  const stored = await readStoredCluster(dataDir, disk).catch(() => null);
  if (stored === null) return undefined;
  const found = Promise.withResolvers<string>();
  const answered = Promise.withResolvers<void>();
  const asked = new Set(peerUrls);
  /** `expected` is the cluster that has named the address, which may belong to another by now. */
  const check = async (answer: Answer, expected: OwnCluster | null): Promise<void> => {
    if (answer.kind !== 'member' || (expected !== null && relationTo(expected, answer.report) !== 'same')) return;
    const others = askAll(urlsOf(answer.report.members), clusterIn(answer.report));
    if (await runsFirstRelease(answer)) found.resolve(answer.machine?.peerUrl ?? answer.url);
    answered.resolve();
    await others;
  };
  const askAt = async (destination: Destination, expected: OwnCluster | null): Promise<void> => {
    const answers = await askMachine(destination, dials.peer, dials.client);
    await Promise.all(answers.map((answer) => check(answer, expected)));
  };
  const ask = async (url: string, expected: OwnCluster | null): Promise<void> => {
    if (asked.has(url)) return;
    asked.add(url);
    const destinations = await someDestinations(url, dials.peer);
    if (typeof destinations !== 'string') await Promise.all(destinations.map((one) => askAt(one, expected)));
  };
  const askAll = async (urls: readonly string[], expected: OwnCluster | null): Promise<undefined> =>
    void (await Promise.all(urls.map((url) => ask(url, expected))));
  const outcome = Promise.race([found.promise, askAll([...namedUrls, ...stored.urls], stored.own)]);
  const cutShort = answered.promise.then(() => withTimeout(outcome, STRAGGLER_MS));
  return withTimeout(Promise.race([outcome, cutShort]), ASK_TIMEOUT_MS);
}

/** Null if the member has completed its upgrade. */
async function readStoredCluster(dataDir: string, disk: Disk): Promise<StoredCluster | null> {
  const { member, wal } = dataDirectoryOf(dataDir);
  const known = await readKnownMembers(member, disk);
  if (isUpgraded(known?.ownProtocol)) return null;
  const identity = await readLogIdentity({ directory: wal, disk });
  if (identity !== null) return { own: ownIdentity(identity, known?.founders), urls: urlsOf(known?.members) };
  const followed = (await readStandbyInfo(dataDir, disk))?.cluster;
  return { own: followed ? clusterIn(followed) : null, urls: urlsOf(followed?.members) };
}

function urlsOf(members: readonly { readonly peerUrls: readonly string[] }[] = []): string[] {
  return members.flatMap(({ peerUrls }) => peerUrls);
}
