// The sections of `status` that say why a cluster is slow: the members' timings, and their heaviest clients.
import type { ClusterPicture } from '@understudy/client';
import type { LadderMember } from '@understudy/protocol';
import { binaryBytes, heaviestClients, performanceOf } from '@understudy/protocol/internal';
import type { Table } from '../report.js';
import { inLadderOrder, nameOf, short } from './screen.js';

/** More would not fit on a screen. */
const MAX_CLIENTS = 3;

/** Those that have rows. */
export function performanceSections(picture: ClusterPicture | undefined): [heading: string, table: Table][] {
  if (picture === undefined) return [];
  const sections: [string, Table][] = [
    ['TIMINGS', timingTable(picture)],
    ['HEAVIEST CLIENTS', clientTable(picture)],
  ];
  return sections.filter(([, { rows }]) => rows.length > 0);
}

/** The members as they are printed for programs. */
export function withPerformance(members: readonly LadderMember[], picture: ClusterPicture | undefined): LadderMember[] {
  return members.map((member) => ({ ...member, performance: picture && performanceOf(picture.state, member.id) }));
}

function timingTable({ state }: ClusterPicture): Table {
  const time = (us = 0): string => (us === 0 ? 'unknown' : `${short(us / 1000)}ms`);
  const rows = [...(state.status?.members ?? [])].sort(inLadderOrder).map((member) => {
    const { syncUs, roundTripUs, loopLagUs } = performanceOf(state, member.id) ?? {};
    return [nameOf(member), time(syncUs), time(roundTripUs), time(loopLagUs)];
  });
  return { titles: ['NAME', 'SYNC', 'ROUND TRIP', 'LOOP LAG'], rows };
}

function clientTable({ state }: ClusterPicture): Table {
  const rows = heaviestClients(state, MAX_CLIENTS).map((client) => [
    client.address,
    client.user,
    nameOf(client.member),
    `${short(client.callsPerSecond)}/s`,
    `${binaryBytes(client.bytesPerSecond)}/s`,
    short(client.load),
  ]);
  return { titles: ['ADDRESS', 'USER', 'MEMBER', 'CALLS', 'TRAFFIC', 'LOAD'], rows };
}
