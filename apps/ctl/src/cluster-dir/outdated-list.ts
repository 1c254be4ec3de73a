// The note on an outdated list `machines`, for the copy of the folder that `ctl` has. The leader checks only its own.
import { lookup } from 'node:dns/promises';
import type { Problem } from '@understudy/membership';
import { machineListProblems } from '@understudy/membership/internal';
import type { ClusterState } from '@understudy/protocol';
import { withTimeout } from '@understudy/waiting';
import type { GlobalFlags } from '../global-flags.js';
import { hostOf } from '../member-urls.js';

const LOOKUP_MS = 1000;

/** Empty if the state has that note already. */
export async function outdatedListProblems({ machineList }: GlobalFlags, state: ClusterState): Promise<Problem[]> {
  if (machineList === undefined || state.problems?.items.some(({ code }) => code === 'machines-outdated')) return [];
  const { hosts, file } = machineList;
  const members = state.status?.members ?? [];
  if (machineListProblems(members, (host) => hosts.includes(host), file).length === 0) return [];
  // The list may have the name of a voter that publishes its address, or the other way round.
  const published = members.map(({ peerUrls: [url = ''] }) => hostOf(url));
  const addresses = await addressesOf([...hosts.map(bare), ...published]);
  const listed = hosts.flatMap((host) => addresses.get(bare(host)) ?? []);
  const isListed = (host: string): boolean => addresses.get(bare(host))?.some((one) => listed.includes(one)) === true;
  return machineListProblems(members, isListed, file);
}

/** Each host has itself among its addresses, also if it does not resolve. */
async function addressesOf(hosts: readonly string[]): Promise<ReadonlyMap<string, readonly string[]>> {
  const resolve = async (host: string): Promise<[string, string[]]> => {
    const found = await withTimeout(lookup(host, { all: true }), LOOKUP_MS).catch(() => undefined);
    return [host, [host, ...(found ?? []).map(({ address }) => address)]];
  };
  return new Map(await Promise.all(hosts.filter((host) => host !== '').map(resolve)));
}

function bare(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}
