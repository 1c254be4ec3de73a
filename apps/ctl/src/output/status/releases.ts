// The line of the status that names the release of the cluster, or that of each machine during an upgrade.

import type { LadderMember, StandbyEntry } from '@understudy/protocol';
import { nameOf } from './screen.js';

const UNKNOWN = 'unknown';
const MAX_NAMES = 9;

/** Empty if no release is known. */
export function releaseLines(members: readonly LadderMember[], standbys: readonly StandbyEntry[]): string[] {
  const machines = [
    ...members.flatMap((member) => (member.started ? { name: nameOf(member), release: member.release } : [])),
    ...standbys,
  ];
  const releases = [...new Set(machines.map(({ release = UNKNOWN }) => release))].sort(inNaturalOrder);
  if (releases.every((release) => release === UNKNOWN)) return [];
  if (releases.length === 1) return [`All machines run Understudy ${releases[0]}.`];
  const sides = releases.map((one) => {
    const names = machines.flatMap(({ name, release = UNKNOWN }) => (release === one ? name : [])).sort(inNaturalOrder);
    const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
    return `${one} on ${names.slice(0, MAX_NAMES).join(', ')}${more}`;
  });
  return [`Releases: ${sides.join('; ')}.`];
}

function inNaturalOrder(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}
