// The machines as the ladder draws them: on which rung each stands, and how it is doing. Pure.
import type { ClusterState, LadderMember, StandbyEntry, TimelineStep } from '@understudy/protocol';
import { bytes, count, duration, hexId, plural } from '../ui/format.js';

export type Rung = 'leader' | 'voter' | 'learner' | 'standby' | 'lost';

export interface Machine {
  /** Stays the same when a standby becomes a member, or the reverse. */
  readonly key: string;
  /** What the server calls it now: its id as a member, or its registration. */
  readonly ref: string;
  readonly name: string;
  readonly zone: string;
  /** leader, voter, learner, reader or standby, or none after a removal. A lost machine keeps its role until the leader changes it. */
  readonly role: string;
  readonly rung: Rung;
  readonly health: Health;
  readonly member?: LadderMember;
  readonly standby?: StandbyEntry;
}

interface Health {
  readonly tone: 'good' | 'warn' | 'bad' | 'accent' | 'plain';
  readonly text: string;
  /** How much of the data it has copied, from 0 to 1. */
  readonly progress?: number;
}

/** After an election, a standby needs a moment to find the new leader. */
const RECONNECT_MS = 5000;
const DOWN: Health = { tone: 'bad', text: 'down' };

export function machinesOf(state: ClusterState): Machine[] {
  const members = (state.status?.members ?? []).map((member) => {
    const ref = hexId(member.id);
    const role = member.isLeader ? 'leader' : member.role;
    const health = memberHealth(member, state.confirmed);
    return { ref, name: member.name || ref, zone: member.zone, role, health, member };
  });
  const standbys = state.standbys.map((standby) => {
    const { registration: ref, name, zone } = standby;
    return { ref, name: name || ref, zone, role: 'standby', health: standbyHealth(standby, state.confirmed), standby };
  });
  return placed([...members, ...standbys]);
}

/**
 * The machines after a step of a what-if, in which those with the refs `failed` fail. A step names only the standbys that
 * still take part.
 */
export function machinesAfter(step: TimelineStep, now: readonly Machine[], failed: readonly string[]): Machine[] {
  const moved = step.machines.map(({ key: ref, name, zone, role, up }) => {
    const before = now.find((machine) => machine.ref === ref);
    const was = before?.role ?? 'new';
    const health: Health = !up
      ? DOWN
      : { tone: was === role ? 'good' : 'accent', text: was === role ? 'up' : `was ${was}` };
    return { ref, name: before?.name ?? (name || ref), zone, role, health };
  });
  const others = now.filter(({ ref }) => !moved.some((machine) => machine.ref === ref));
  const removed = { role: 'none', health: { tone: 'bad', text: 'removed' } } as const;
  const left = others.map((machine) => {
    if (!machine.standby) return { ...machine, ...removed };
    return failed.includes(machine.ref) ? { ...machine, health: DOWN } : machine;
  });
  return placed([...moved, ...left]);
}

/** The standbys beyond `limit`. Among equally urgent ones the zones take turns, so that no zone's column looks empty. */
export function foldedStandbys(machines: readonly Machine[], limit: number): Machine[] {
  return machines
    .filter(({ role }) => role === 'standby')
    .map((machine, at, all) => ({ machine, turn: all.slice(0, at).filter(({ zone }) => zone === machine.zone).length }))
    .sort((a, b) => urgency(a.machine) - urgency(b.machine) || a.turn - b.turn)
    .slice(limit)
    .map(({ machine }) => machine);
}

export function votes({ role }: Machine): boolean {
  return role === 'voter' || role === 'leader';
}

function placed(machines: readonly Omit<Machine, 'key' | 'rung'>[]): Machine[] {
  const names = new Set<string>();
  const all = machines.map((machine) => {
    // Nothing keeps two machines from having one name.
    const key = names.has(machine.name) ? `${machine.name} ${machine.ref}` : machine.name;
    names.add(machine.name);
    return { ...machine, key, rung: machine.health.tone === 'bad' ? 'lost' : rungOf(machine.role) };
  });
  return all.sort((a, b) => urgency(a) - urgency(b) || a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/** The ladder shows only the first standbys, so those that need an operator or are being activated lead them. */
function urgency({ role, health: { tone } }: Machine): number {
  if (role !== 'standby') return 0;
  return tone === 'warn' || tone === 'accent' ? 1 : 2;
}

function rungOf(role: string): Rung {
  return role === 'leader' || role === 'voter' || role === 'standby' ? role : 'learner';
}

function memberHealth(member: LadderMember, confirmed: boolean): Health {
  const { fault, silentMs, snapshotSent, snapshotSize, lag } = member;
  if (fault) return { tone: 'bad', text: fault.replaceAll('-', ' ') };
  if (!member.started && !member.answers) return { tone: 'warn', text: 'not started' };
  if (!member.answers) return { tone: 'bad', text: silence(silentMs) };
  if (!confirmed) return { tone: 'good', text: 'reachable' };
  if (snapshotSize > 0) {
    const text = `${bytes(snapshotSent)} of ${bytes(snapshotSize)}`;
    return { tone: 'accent', text, progress: Math.min(1, snapshotSent / snapshotSize) };
  }
  if (member.waitsFor) return { tone: 'accent', text: `copies after ${member.waitsFor}` };
  if (member.recovering) return { tone: 'warn', text: 'recovering' };
  if (member.slow) return { tone: 'warn', text: `slow, lag ${count(lag)}` };
  if (member.draining) return { tone: 'warn', text: `draining, lag ${count(lag)}` };
  if (member.isLeader) return { tone: 'good', text: `index ${count(member.match)}` };
  if (lag === 0) return { tone: 'good', text: 'in sync' };
  // Under load every follower is some entries behind.
  if (member.closeMs > 0) return { tone: 'good', text: `lag ${count(lag)}` };
  const progress = member.match / (member.match + lag);
  return { tone: 'accent', text: `${plural(lag, 'entry', 'entries')} behind`, progress };
}

function standbyHealth(standby: StandbyEntry, confirmed: boolean): Health {
  // Standbys report only to a leader.
  if (!confirmed) return { tone: 'plain', text: 'unknown' };
  if (!standby.connected) {
    const isDown = !standby.drained && standby.silentMs >= RECONNECT_MS;
    return { tone: isDown ? 'bad' : 'warn', text: silence(standby.silentMs) };
  }
  if (standby.untrusted) return { tone: 'warn', text: 'needs approval' };
  if (standby.reserved) return { tone: 'accent', text: 'reserved' };
  if (standby.drained) return { tone: 'plain', text: 'drained' };
  if (standby.standbyOnly) return { tone: 'plain', text: 'standby only' };
  if (standby.verdict?.state === 'unfit') return { tone: 'warn', text: 'not eligible' };
  return standby.verdict?.state === 'fit' ? { tone: 'good', text: 'ready' } : { tone: 'plain', text: 'unverified' };
}

function silence(ms: number): string {
  return ms < 1000 ? 'unreachable' : `unreachable for ${duration(Math.round(ms / 1000) * 1000)}`;
}
