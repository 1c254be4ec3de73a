/** Checks the report of a standby, since any process that reaches the peer port can send one. */

import type { StandbyView } from '@understudy/membership';
import type { KeptData } from '../identity/set-aside-data.js';
import { RUNS_FIRST_RELEASE, standbyRunsFirstRelease } from '../peers/first-release.js';
import { formatId, isId } from '../records/member-id.js';
import type { StandbyReport } from '../records/standby-messages.js';
import type { StandbyReportRecord } from '../records/standby-record.js';

export type CheckedReport =
  { readonly ok: true; readonly report: StandbyReportRecord } | { readonly ok: false; readonly text: string };

const MAX_URLS = 8;
const MAX_FOLDERS = 16;
const MAX_CHARACTERS = 256;
const RELEASE = /^\d[\w.+-]{0,63}$/;

/** `earlier` is the last report on the same connection. */
export function validateReport(
  raw: StandbyReport,
  clusterId: number,
  earlier: StandbyReportRecord | null,
): CheckedReport {
  const isSameMachine = earlier === null || earlier.registration === raw.registration;
  const problem = isSameMachine ? refuse(raw, clusterId) : 'it has changed its registration on one connection';
  if (problem !== null) return { ok: false, text: problem };
  const { registration, name, peerUrls, clientUrls, zone, standbyOnly, minProtocol, maxProtocol, release = '' } = raw;
  const protocol = { min: minProtocol, max: maxProtocol, ...(RELEASE.test(release) && { release }) };
  return { ok: true, report: { registration, name, peerUrls, clientUrls, zone, standbyOnly, protocol } };
}

export function keptDataIn({ keptFolders = '', keptBytes = 0 }: StandbyReport): KeptData | null {
  const names = keptFolders.split(' ', MAX_FOLDERS).filter((name) => /^[\w-]{1,64}$/.test(name));
  return names.length === 0 ? null : { names, bytes: keptBytes };
}

/** The report that led to this view. */
export function reportOf(standby: StandbyView): StandbyReportRecord {
  const { name, peerUrls, clientUrls, zone, standbyOnly } = standby;
  const protocol = standby.protocol ?? { min: 0, max: 0 };
  return { registration: formatId(standby.registrationId), name, peerUrls, clientUrls, zone, standbyOnly, protocol };
}

/** Whether the registered record is up to date. */
export function sameReport(known: StandbyReportRecord, report: StandbyReportRecord): boolean {
  const { name, peerUrls, clientUrls, zone, standbyOnly, protocol } = report;
  return (
    known.untrusted === report.untrusted &&
    known.approved === report.approved &&
    known.name === name &&
    known.zone === zone &&
    known.standbyOnly === standbyOnly &&
    known.protocol.min === protocol.min &&
    known.protocol.max === protocol.max &&
    known.protocol.release === protocol.release &&
    known.peerUrls.join() === peerUrls.join() &&
    known.clientUrls.join() === clientUrls.join()
  );
}

function refuse(raw: StandbyReport, clusterId: number): string | null {
  const { registration, peerUrls, clientUrls, minProtocol, maxProtocol } = raw;
  if (!isId(registration)) return `"${registration.slice(0, 40)}" is not a valid registration`;
  if (raw.clusterId !== 0 && raw.clusterId !== clusterId) {
    return `it is a standby of cluster ${formatId(raw.clusterId)}, and this is ${formatId(clusterId)}`;
  }
  if (peerUrls.length === 0 || !areUrls(peerUrls)) return 'its peer URLs cannot be used';
  if (!areUrls(clientUrls)) return 'its client URLs cannot be used';
  if (raw.name.length > MAX_CHARACTERS || raw.zone.length > MAX_CHARACTERS) return 'its name or its zone is too long';
  if (minProtocol < 1 || maxProtocol < minProtocol) return `it supports protocol ${minProtocol} to ${maxProtocol}`;
  return standbyRunsFirstRelease(raw) ? RUNS_FIRST_RELEASE : null;
}

function areUrls(urls: readonly string[]): boolean {
  return (
    urls.length <= MAX_URLS &&
    urls.every((url) => url.length <= MAX_CHARACTERS && URL.canParse(url) && /^https?:$/.test(new URL(url).protocol))
  );
}
