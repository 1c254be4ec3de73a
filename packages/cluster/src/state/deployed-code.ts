/** What the members have published about their code. These answers are the same on every member at each entry. */

import type { MemberRecord } from '../records/member-record.js';

type Members = readonly MemberRecord[];

export function codeVersionOf({ protocol }: MemberRecord): number {
  return protocol?.app?.reshapesTo ?? protocol?.app?.version ?? 0;
}

/** How far a `RAISE_VERSION` entry may raise the version. */
export function commonVersion(members: Members): number {
  return members.length === 0 ? 0 : Math.min(...members.map(({ protocol }) => protocol?.app?.version ?? 0));
}

/** The members that a `RESHAPE` entry waits for. A learner that has never run will begin with a copy of the state. */
export function reshapedMembers(members: Members, voters: readonly number[]): MemberRecord[] {
  return members.filter(({ id, protocol }) => protocol !== null || voters.includes(id));
}

/** Its release of this package cannot apply a `RESHAPE` entry. */
export function lacksVersion7({ protocol }: MemberRecord): boolean {
  return protocol !== null && protocol.app?.shape === undefined;
}

export function allHaveShape(members: Members, shape: string): boolean {
  return members.every(({ protocol }) => protocol === null || protocol.app?.shape === shape);
}

export function lacksCommand({ protocol }: MemberRecord, name: string): boolean {
  return protocol?.app?.commands?.includes(name) === false;
}
