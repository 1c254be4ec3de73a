/**
 * The invariant `tolerance-regained`: with a quorum and usable spares, the cluster gets its voters back. The run decides
 * which machines are usable. The cluster's verdicts and holds are no excuse, since they are what is being tested.
 */
import { quorumSize } from '@understudy/membership';
import { type ClusterStatusResponse, LadderService, type StandbyEntry } from '@understudy/protocol';
import type { Client } from '../machines/client.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { expectWithin } from '../machines/poll.js';

/** A machine that has failed repeatedly is not promoted for a minute. */
const REGAINED_WITHIN_MS = 180_000;

/** `usable` are machines that can hold the state and reach each other. They must include a quorum of the voters. */
export function expectTolerance(fleet: Fleet, client: Client, usable: readonly Machine[]): Promise<void> {
  return expectWithin(fleet, 'tolerance-regained', REGAINED_WITHIN_MS, async () => {
    for (const machine of usable) {
      const status = await fleet.done(client.call(machine, LadderService.methods.clusterStatus));
      const registry = status && (await fleet.done(client.call(machine, LadderService.methods.standbyList)));
      if (status !== null && registry !== null) return whyDegraded(status, registry.standbys, usable);
    }
    return 'no leader answers';
  });
}

function whyDegraded(
  { configInFlight, failureTolerance, members, voters, wantedVoters = voters }: ClusterStatusResponse,
  standbys: readonly StandbyEntry[],
  usable: readonly Machine[],
): string | null {
  if (configInFlight) return 'the members are being changed';
  const answering = members.filter(({ answers }) => answers);
  const working = machinesOf(
    answering.filter(({ role }) => role === 'voter'),
    usable,
  );
  const excludedByOperator = machinesOf(
    [
      ...answering.filter(({ draining, promotion, role }) => draining || role === 'reader' || promotion === 'manual'),
      ...standbys.filter(({ drained, standbyOnly }) => drained || standbyOnly),
    ],
    usable,
  );
  const spares = usable.filter((machine) => !working.includes(machine) && !excludedByOperator.includes(machine));
  if (working.length >= wantedVoters) {
    const wanted = wantedVoters - quorumSize(wantedVoters);
    return failureTolerance >= wanted ? null : `the failure tolerance is ${failureTolerance}, not ${wanted}`;
  }
  // A second voter adds no tolerance, so an only voter waits for two spares.
  if (spares.length < (working.length === 1 ? 2 : 1)) return null;
  return `${working.length} of ${wantedVoters} voters work, although ${spares.map(({ name }) => name)} could vote`;
}

/** The machines that are listed with their present address. */
export function machinesOf(
  listed: readonly { readonly peerUrls: readonly string[] }[],
  machines: readonly Machine[],
): Machine[] {
  const urls = listed.flatMap(({ peerUrls }) => peerUrls);
  return machines.filter(({ config }) => config.advertisePeerUrls.some((url) => urls.includes(url)));
}
