/** Asks the machines that a member knows of, and collects what the table of actions needs about each. */

import { withTimeout } from '@understudy/waiting';
import type { IdentityAction, MemberFacts } from '../../identity/actions.js';
import { type Comparison, compareMembers } from '../../identity/compare.js';
import { type OwnIdentity, shareAddress, voterIdsIn } from '../../identity/identity.js';
import { askMachine, hasCurrentAddresses, type MemberAnswer } from '../../peers/ask-machine.js';
import { someDestinations } from '../../peers/discovery.js';
import type { Dials, IdentityOptions } from '../local-machine.js';

/** A survey waits no longer for name servers and unreachable machines. */
const TIMEOUT_MS = 5000;

export type Sighting = MemberAnswer & {
  /** The configuration leads to this member. */
  readonly isNamed: boolean;
};

export interface Survey {
  readonly sightings: readonly Sighting[];
  /** The URLs at which this process has answered itself, as behind a port mapping. */
  readonly ownUrls: readonly string[];
}

export type Finding = Sighting & Comparison & { readonly action: IdentityAction };

/** Asks at the named URLs and at `knownUrls`, and then wherever the answers list this member. Never rejects. */
export async function surveyMachines(
  dials: Dials,
  { peerUrls, namedUrls }: IdentityOptions,
  own: OwnIdentity,
  knownUrls: readonly string[],
): Promise<Survey> {
  const sightings: MemberAnswer[] = [];
  // A machine may be starting when it is asked at a named URL, and be a member when it is asked at another.
  const named = new Set<string>();
  const ownUrls: string[] = [];
  const asked = new Set(peerUrls);
  const ask = async (url: string): Promise<void> => {
    if (asked.has(url)) return;
    asked.add(url);
    const destinations = await someDestinations(url, dials.peer);
    if (typeof destinations === 'string') return;
    await Promise.all(
      destinations.map(async (destination) => {
        for (const answer of await askMachine(destination, dials.peer, dials.client)) {
          if (namedUrls.includes(url) && answer.kind !== 'silent') named.add(answer.machine?.peerUrl ?? answer.url);
          if (peerUrls.includes(answer.machine?.peerUrl ?? '')) ownUrls.push(answer.url);
          else if (answer.kind === 'member') sightings.push(answer);
        }
      }),
    );
  };
  const askAll = async (): Promise<void> => {
    await Promise.all([...namedUrls, ...knownUrls].map(ask));
    await Promise.all(sightings.flatMap((sighting) => listedUrls(own, sighting)).map(ask));
  };
  await withTimeout(askAll(), TIMEOUT_MS);
  const isNamed = ({ machine, url }: MemberAnswer): boolean => named.has(machine?.peerUrl ?? url);
  return { sightings: sightings.map((one) => ({ ...one, isNamed: isNamed(one) })), ownUrls: [...ownUrls] };
}

export function compareAll(own: OwnIdentity, sightings: readonly Sighting[]): (Sighting & Comparison)[] {
  return sightings.map((one) => ({ ...one, ...compareMembers(own, one.report, one.machine?.memberId) }));
}

export function factsOf({ isNamed, report }: Sighting, { mayJoin, arbiter }: IdentityOptions): MemberFacts {
  const joinable = isNamed && mayJoin;
  return {
    named: isNamed,
    joinable,
    arbitrated: joinable && arbiter !== undefined,
    autoRecover: joinable && arbiter?.autoRecover === true,
    oneVoter: voterIdsIn(report).length === 1,
  };
}

/** Whether this member may join the cluster of that one at its new address. */
export function invites(own: OwnIdentity, sighting: Sighting, { peerUrls }: IdentityOptions): boolean {
  return (sighting.isNamed && hasCurrentAddresses(sighting)) || shareAddress(listedUrls(own, sighting), peerUrls);
}

/** Where the other machine's cluster has this member. */
function listedUrls(own: OwnIdentity, { report }: MemberAnswer): readonly string[] {
  return report.clusterId === own.clusterId ? (report.members.find(({ id }) => id === own.id)?.peerUrls ?? []) : [];
}
