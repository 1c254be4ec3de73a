/** The methods about standbys on the client port: their list, their approval and removal, and where a new machine registers. */

import type { Registrar } from '@understudy/cluster/internal/ladder';
import { formatId, parseId } from '@understudy/cluster/internal/tables';
import { type ClusterView, type Problem, problemOf, type StandbyView } from '@understudy/membership';
import { LadderService, RpcError, StandbyService, StatusCode, type StatusResponse } from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import type { Member } from '../../member/member.js';
import { type AddLadderMethod, standbyMessage } from './ladder-messages.js';

/** The most machines that a text names. */
const MAX_NAMED = 5;

export function addStandbyMethods(
  table: ServiceTableBuilder,
  add: AddLadderMethod,
  member: Member,
  registrar: Registrar,
  clusterView: () => ClusterView,
): void {
  const { standbyList, standbyApprove, standbyRemove } = LadderService.methods;
  const list = async () => {
    const nowMs = performance.now();
    const view = clusterView();
    const standbys = [...view.standbys, ...registrar.applicants(nowMs)].map((standby) =>
      standbyMessage(view, standby, nowMs),
    );
    return { header: member.header(), standbys };
  };
  const approve = async ({ standby: given }: { standby: string }) => {
    const standby = theOne(machines(registrar), given);
    const changed = standby.untrusted !== undefined;
    if (changed) {
      await registrar.approve(standby);
      member.logger.info({ standby: standby.name, peerUrls: standby.peerUrls }, 'a standby was approved');
    }
    const approved = standbyMessage(clusterView(), { ...standby, untrusted: undefined }, performance.now());
    return { header: member.header(), standby: approved, changed };
  };
  const remove = async ({ standby: given }: { standby: string }) => {
    const standby = theOne(registrar.views(performance.now()), given);
    const obstacle = whyNotRemovable(standby);
    if (obstacle !== undefined) throw refuse(StatusCode.FAILED_PRECONDITION, obstacle);
    const removed = standbyMessage(clusterView(), standby, performance.now());
    await registrar.forget([standby.registrationId]);
    return { header: member.header(), standby: removed };
  };
  add(standbyRemove, remove);
  add(standbyList, list, true);
  add(standbyApprove, approve, true);
  table.add(StandbyService.methods.locate, async () => ({
    peerUrls: member.state.members.list().flatMap(({ peerUrls }) => peerUrls),
  }));
}

export function whyNotRemovable({ name, connected }: StandbyView): string | undefined {
  return connected ? `standby ${name} is running, and would register again; stop it first` : undefined;
}

/** Reports the machines that wait for an approval, a few by name. */
export function approvalProblems(registrar: Registrar): Problem[] {
  const waiting = machines(registrar).filter(({ untrusted, standbyOnly }) => untrusted !== undefined && !standbyOnly);
  const named = waiting.slice(0, MAX_NAMED).map((one) => {
    // Any machine may report any name, so the text has its URLs too.
    const machine = { name: describe(one), registration: formatId(one.registrationId) };
    return { ...problemOf('needs-approval', machine, one.untrusted), machine: one.name };
  });
  const more = waiting.length - named.length;
  const text = `${more} more standbys wait for an approval: see "ctl standby list"`;
  return more === 0 ? named : [...named, { ...problemOf('needs-approval', null), text }];
}

/** Tools take an endpoint for the member whose id is in its status. A standby has no id, so its registration is there. */
export function asSeenAtStandby(status: StatusResponse, { forwardedBy = '' }: Call): StatusResponse {
  const memberId = /^00[01][0-9a-f]{13}$/.test(forwardedBy) ? parseId(forwardedBy) : 0;
  return memberId === 0 || status.header === undefined ? status : { ...status, header: { ...status.header, memberId } };
}

function machines(registrar: Registrar): StandbyView[] {
  const nowMs = performance.now();
  return [...registrar.views(nowMs), ...registrar.applicants(nowMs)];
}

/** Any machine may report any name, so a command never chooses between two. */
function theOne(standbys: readonly StandbyView[], given: string): StandbyView {
  if (given === '') throw refuse(StatusCode.INVALID_ARGUMENT, 'give the name, registration or peer URL of a standby');
  const matching = standbys.filter(({ name, registrationId, peerUrls }) =>
    [name, formatId(registrationId), ...peerUrls].includes(given),
  );
  const [first, second] = matching;
  const quoted = JSON.stringify(given.slice(0, 256));
  if (first === undefined)
    throw refuse(StatusCode.NOT_FOUND, `no standby has the name, registration or peer URL ${quoted}`);
  if (second === undefined) return first;
  const named = matching.slice(0, MAX_NAMED).map((one) => `${formatId(one.registrationId)} at ${one.peerUrls}`);
  throw refuse(
    StatusCode.FAILED_PRECONDITION,
    `${matching.length} machines are ${quoted}: ${named.join(', ')}; give a registration or peer URL that only one has`,
  );
}

function refuse(code: StatusCode, text: string): RpcError {
  return new RpcError(code, `understudy: ${text}`, { outcome: 'not-applied' });
}

function describe({ name, peerUrls }: StandbyView): string {
  return `${name} at ${peerUrls}`;
}
