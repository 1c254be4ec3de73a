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

/** The top-level fields in which correct members may differ: the log has not added them, or no member's code has them. */
export function unsettledFields(members: Members): string[] {
  const all = members.flatMap(({ protocol }) => protocol?.app?.fields ?? []);
  const unused = all[0]?.dropped.filter((name) => all.every(({ dropped }) => dropped.includes(name))) ?? [];
  return [...all.flatMap(({ unlogged }) => unlogged), ...unused];
}

export function allHaveShape(members: Members, shape: string): boolean {
  return members.every(({ protocol }) => protocol === null || protocol.app?.shape === shape);
}

/** As far as they show it: by their versions and fields. */
export function allRunSameCode(members: Members): boolean {
  const codes = members.flatMap((one) => (one.protocol ? `${codeVersionOf(one)} ${one.protocol.app?.shape}` : []));
  return new Set(codes).size <= 1;
}

export function lacksCommand({ protocol }: MemberRecord, name: string): boolean {
  return protocol?.app?.commands?.includes(name) === false;
}
