/** How the leader asks a machine for its profile, and has it dial others. */

import { fetchFrom } from '@understudy/cluster/internal/peers';
import { formatId } from '@understudy/cluster/internal/tables';
import type { MemberView, StandbyView } from '@understudy/membership';
import { fromJson, InspectionPeerService, InspectResponse } from '@understudy/protocol';
import type { LeaderCalls } from '../../dispatch/leader-calls.js';
import type { Member } from '../../member/member.js';
import type { PeerPort } from '../../peers/peer-port.js';
import { INSPECT_PATH } from '../../peers/peer-routes.js';
import type { Answer } from './answers.js';
import { timingOf } from './timing.js';

export type Machine = MemberView | StandbyView;

/** Resolves with null if the machine gives no answer. Never rejects. */
export type Ask = (machine: Machine, dial: readonly number[]) => Promise<InspectResponse | null>;

export function idOf(machine: Machine): number {
  return 'id' in machine ? machine.id : machine.registrationId;
}

export function asker(member: Member, peers: Pick<LeaderCalls, 'ask'>, port: Pick<PeerPort, 'dial'>, own: Answer): Ask {
  const { answerMs } = timingOf(member.config);
  const clusterId = formatId(member.clusterId);
  const ask = async (machine: Machine, dial: number[]): Promise<InspectResponse | null> => {
    const id = idOf(machine);
    if (id === member.id) return own({ dial });
    if (machine.protocol === null) return null;
    if ('id' in machine) return peers.ask(id, InspectionPeerService.methods.inspect, { dial }, answerMs);
    const path = `${INSPECT_PATH}?${dial.map((voter) => `dial=${formatId(voter)}`).join('&')}`;
    const { json } = await fetchFrom({ kind: 'standby', id, clusterId, peerUrls: machine.peerUrls }, path, {
      dial: port.dial,
      timeoutMs: answerMs,
    });
    return json === null ? null : fromJson(InspectResponse, json, { unknownFields: 'ignore' });
  };
  return (machine, dial) =>
    ask(machine, [...dial]).catch((err: unknown) => {
      member.logger.debug({ err, machine: machine.name }, 'a machine did not answer its inspection');
      return null;
    });
}
