// The sections of `status` that come from one member's picture of the cluster.
import type { ClusterPicture } from '@understudy/client';
import type { MemberReport, MemberSample } from '@understudy/protocol';
import { binaryBytes, quotaUsage, REPORT_FRESH_MS } from '@understudy/protocol/internal';
import { eventText } from '../event-reports.js';
import type { Table } from '../report.js';
import { age, inLadderOrder, nameOf, short } from './screen.js';

/** More would not fit on a screen. */
const MAX_EVENTS = 5;
const MAX_STANDBYS = 6;
/** Rates are of the last ten seconds. */
const LAST_SAMPLES = 5;

export function resourceTable(picture: ClusterPicture | undefined): Table | [] {
  if (picture === undefined) return [];
  const { state, series } = picture;
  const rows = [...(state.status?.members ?? [])].sort(inLadderOrder).flatMap((member) => {
    const report = state.reports.find(({ id, ageMs }) => id === member.id && ageMs < REPORT_FRESH_MS);
    if (report === undefined) return [];
    const { version, startedMs, freeBytes } = report;
    const samples = series.find(({ id }) => id === member.id)?.samples.slice(-LAST_SAMPLES) ?? [];
    const data = quotaUsage(report);
    const free = freeBytes === undefined ? '-' : binaryBytes(freeBytes);
    const writes = load(samples, ({ writes, writeUs }) => [writes, writeUs]);
    const reads = load(samples, ({ reads, readUs }) => [reads, readUs]);
    return [
      [
        nameOf(member),
        version,
        age(state.timeMs - startedMs),
        data,
        free,
        writes,
        reads,
        verified(report, state.timeMs),
      ],
    ];
  });
  const titles = ['NAME', 'VERSION', 'UP FOR', 'DATA', 'DISK FREE', 'WRITES', 'READS', 'VERIFIED'];
  return rows.length === 0 ? [] : { titles, rows };
}

function verified({ integrity }: MemberReport, nowMs: number): string {
  if (integrity === undefined) return 'unknown';
  return integrity.verifiedMs === 0 ? 'never' : `${age(nowMs - integrity.verifiedMs)} ago`;
}

/** `120/s, 2.4ms` */
function load(samples: readonly MemberSample[], of: (sample: MemberSample) => [count: number, meanUs: number]): string {
  const sum = (value: (sample: MemberSample) => number): number => samples.reduce((all, one) => all + value(one), 0);
  const count = sum((sample) => of(sample)[0]);
  if (count === 0) return '-';
  const meanMs = sum((sample) => of(sample)[0] * of(sample)[1]) / count / 1000;
  return `${short((1000 * count) / sum(({ spanMs }) => spanMs))}/s, ${short(meanMs)}ms`;
}

/** Until the cluster is open. */
export function migrationLines(picture: ClusterPicture | undefined): string[] {
  const { phase = 'open', summary = '' } = picture?.state.migration ?? {};
  return phase === 'open' ? [] : [`Clients are refused during the migration from etcd: ${summary}.`];
}

/** Oldest first. Only the last deletion is among them, since an app may delete all the time. */
export function recentEvents(picture: ClusterPicture | undefined): string[] {
  const nowMs = picture?.state.timeMs ?? 0;
  const events = picture?.events ?? [];
  const lastDeletion = events.findLast(({ deletion }) => deletion !== undefined);
  return events
    .filter((event) => event.deletion === undefined || event === lastDeletion)
    .slice(-MAX_EVENTS)
    .map((event) => `${age(nowMs - event.timeMs)} ago: ${eventText(event)}`);
}

/** What a member without a leader remembers. */
export function lastKnown(picture: ClusterPicture | undefined): string[] {
  if (picture === undefined || picture.state.confirmed) return [];
  const { status, servedBy, ageMs, standbys, alarms } = picture.state;
  const here = nameOf(status?.members.find(({ id }) => id === servedBy) ?? { id: servedBy, name: '' });
  const names = standbys.slice(0, MAX_STANDBYS).map(({ name }) => name);
  const more = (status?.standbys ?? 0) - names.length;
  const standing = [...names, ...(more > 0 ? [`${more} more`] : [])].join(', ');
  return [
    `${here} has not heard of a leader for ${age(ageMs)}. It is in term ${status?.term ?? 0}, at revision ${status?.header?.revision ?? 0}.`,
    ...(names.length === 0 ? [] : [`Standbys: ${standing}. Only a leader can make them voters.`]),
    ...alarms.map(({ kind, text }) => `Alarm ${kind}: ${text}.`),
  ];
}
