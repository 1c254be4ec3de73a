/** The machines of a model that a request names. Throws an RpcError that says what there is. */

import { RpcError, StatusCode } from '@understudy/protocol';
import { listed } from '../../ladder/standby-outages.js';
import type { Model, ModelMember, ModelStandby } from './model.js';

export type Machine = ModelMember | ModelStandby;

/** The most names in an error. */
const MAX_NAMED = 12;

export function isMember(machine: Machine): machine is ModelMember {
  return 'role' in machine;
}

export function labelOf({ name, key }: Pick<Machine, 'name' | 'key'>): string {
  return name || key;
}

/** An id or registration counts before a name or a peer URL. */
export function machineNamed({ members, standbys }: Model, word: string): Machine {
  if (word === '') throw refusal(StatusCode.INVALID_ARGUMENT, 'give the name or id of a machine');
  const all = [...members, ...standbys];
  const byKey = all.find(({ key }) => key === word.toLowerCase().padStart(16, '0'));
  const found =
    byKey === undefined ? all.filter(({ name, peerUrls }) => name === word || peerUrls.includes(word)) : [byKey];
  const [first, second] = found;
  if (first === undefined) {
    throw refusal(
      StatusCode.NOT_FOUND,
      `no machine has the name or id ${quoted(word)}; there are ${some(all.map(labelOf))}`,
    );
  }
  if (second === undefined) return first;
  const text = `${found.length} machines are ${quoted(word)}; give the id: ${some(found.map(({ key }) => key))}`;
  throw refusal(StatusCode.FAILED_PRECONDITION, text);
}

/** A member and a standby may share a name. As in the real command, the one that it applies to is meant. */
export function subjectOf(
  model: Model,
  { type, machine }: { readonly type: string; readonly machine: string },
): Machine {
  const meant = type === 'approve' || type === 'remove-standby' ? { members: [] } : { standbys: [] };
  const narrowed = { ...model, ...meant };
  const hasName = [...narrowed.members, ...narrowed.standbys].some(({ name }) => name === machine);
  return machineNamed(hasName ? narrowed : model, machine);
}

export function machinesIn({ members, standbys }: Model, zone: string): Machine[] {
  const zoned = [...members, ...standbys].filter((machine) => machine.zone !== '');
  const found = zoned.filter((machine) => machine.zone === zone);
  if (found.length > 0) return found;
  const zones = [...new Set(zoned.map((machine) => machine.zone))];
  const known = zones.length === 0 ? 'no machine has a zone' : `there are ${some(zones)}`;
  throw refusal(StatusCode.NOT_FOUND, `no machine is in the zone ${quoted(zone)}; ${known}`);
}

/** Sorted, and not too many. */
export function some(names: readonly string[]): string {
  return listed(names, MAX_NAMED);
}

export function quoted(word: string): string {
  return JSON.stringify(word.slice(0, 256));
}

export function refusal(code: StatusCode, text: string): RpcError {
  return new RpcError(code, `understudy: ${text}`, { outcome: 'not-applied' });
}
