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

/** The members that a migration waits for. A learner that has never run will begin with a copy of the state. */
export function reshapedMembers(members: Members, voters: readonly number[]): MemberRecord[] {
  return members.filter(({ id, protocol }) => protocol !== null || voters.includes(id));
}

/** The top-level fields in which correct members may differ, until the cluster has recorded its paths. */
export function unloggedFields(members: Members): string[] {
  return members.flatMap(({ protocol }) => protocol?.app?.fields?.unlogged ?? []);
}

export function allHaveShape(members: Members, shape: string): boolean {
  return members.every(({ protocol }) => protocol === null || protocol.app?.shape === shape);
}

/** Whether every member that has started runs code with this version and these fields. */
export function allRun(members: Members, { version, shape }: { version: number; shape: string }): boolean {
  return (
    allHaveShape(members, shape) && members.every((one) => one.protocol === null || codeVersionOf(one) === version)
  );
}

/** As far as they show it: by their versions and fields. */
export function allRunSameCode(members: Members): boolean {
  const codes = members.flatMap((one) => (one.protocol ? `${codeVersionOf(one)} ${one.protocol.app?.shape}` : []));
  return new Set(codes).size <= 1;
}

export function lacksCommand({ protocol }: MemberRecord, name: string): boolean {
  return protocol?.app?.commands?.includes(name) === false;
}
