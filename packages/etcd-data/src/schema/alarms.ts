/** The bucket `alarm`, whose keys are the alarms. */
import { AlarmType } from '@understudy/protocol';
import { Fields } from './protobuf-fields.js';

export interface Alarms {
  readonly names: readonly string[];
  /** CORRUPT is raised, and only for ids that never were members. */
  readonly isFenced: boolean;
}

/** `memberKeys` are the ids of the present and removed members, as hexadecimal text. */
export function decodeAlarms(keys: readonly Buffer[], memberKeys: readonly Buffer[]): Alarms {
  const alarms = keys.map(decodeAlarm);
  // etcd uses the id 0 if it cannot tell which member is corrupt.
  const members = new Set(['0', ...memberKeys.map(String)]);
  const corrupt = alarms.filter(({ name }) => name === 'CORRUPT');
  return {
    names: [...new Set(alarms.map(({ name }) => name))],
    isFenced: corrupt.length > 0 && corrupt.every(({ memberId }) => !members.has(memberId)),
  };
}

/** `AlarmMember` of the protocol package has only 53 bits for the id, and etcd uses 64. */
function decodeAlarm(key: Buffer): { readonly name: string; readonly memberId: string } {
  const fields = new Fields(key, 'an alarm');
  const type = Number(fields.integer(2));
  return {
    name: Object.entries(AlarmType).find(([, each]) => each === type)?.[0] ?? String(type),
    memberId: BigInt.asUintN(64, fields.integer(1)).toString(16),
  };
}
