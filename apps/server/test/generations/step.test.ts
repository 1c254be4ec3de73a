/** One machine, `a`, through time. It surveys after every tick. */
import { expect, it } from 'vitest';
import type { GenerationReport, Sighting } from '../../src/generations/report.js';
import {
  initialState,
  isWithheld,
  type Moment,
  NO_RECORD,
  type Position,
  recordOf,
  reportOf,
  whyNotReady,
} from '../../src/generations/state.js';
import { type Effect, type Occurrence, step } from '../../src/generations/step.js';
import { leader, sightingOf, since, standby, urlOf, voter } from './reports.js';

const SETTINGS = {
  processId: 'a',
  peerUrl: urlOf('a'),
  names: ['app'],
  isAutomatic: true,
  goneAfterMs: 30_000,
  expectedCopies: undefined,
};
const TICK_MS = 500;
const START_MS = 1_000_000;

const following = (leaderId: string): Position => ({
  ...{ clusterId: 'old', hasLeader: leaderId !== '', member: voter('a', { leaderId }).member },
  ...{ memberUrls: [...'abc'].map(urlOf), leaderUrls: [], voters: 3 },
});
const gone = (host: string): Sighting => ({ url: urlOf(host), kind: 'silent', cause: 'refused', isUnlisted: true });
const successor = (sinceMs: number) =>
  leader('d', { ...since(sinceMs), replaced: [{ clusterId: 'old', cause: 'majority-lost', lost: 'everything' }] });

class Machine {
  nowMs = START_MS;
  state = initialState(SETTINGS, NO_RECORD, START_MS);
  stored = NO_RECORD;
  position = following('a');
  readonly leases = new Map<string, number>();

  constructor() {
    this.send({ kind: 'mode-began', storedUrl: undefined });
  }

  get moment(): Moment {
    return { nowMs: this.nowMs, wallMs: this.nowMs, position: this.position, leases: this.leases, isRequested: false };
  }

  get report(): GenerationReport {
    return reportOf(this.state, this.moment);
  }

  get isWithheld(): boolean {
    return isWithheld(this.state, this.position.clusterId, this.nowMs);
  }

  send(occurrence: Occurrence): Effect[] {
    const { state, effects } = step(this.state, { ...occurrence, ...this.moment });
    this.state = state;
    if (effects.some(({ kind }) => kind === 'save')) this.stored = recordOf(state);
    return effects.filter(({ kind }) => kind !== 'save' && kind !== 'warn');
  }

  /** Stops at the first change of cluster or notification, and returns it. */
  run(ms: number, ...others: (GenerationReport | Sighting)[]): Effect | undefined {
    for (let passedMs = 0; passedMs < ms; passedMs += TICK_MS) {
      this.nowMs += TICK_MS;
      this.send({ kind: 'tick' });
      this.send({ kind: 'survey-began' });
      const [effect] = this.send({ kind: 'survey-ended', sightings: [this.report, ...others].map(sightingOf) });
      if (effect !== undefined) return effect;
    }
    return undefined;
  }

  restart(downMs: number): void {
    this.nowMs += downMs;
    this.state = initialState(SETTINGS, this.stored, this.nowMs);
  }
}

function serving(): Machine {
  const machine = new Machine();
  machine.run(60_000);
  return machine;
}

it('serves only after a survey that began under its leader, and was not paused', () => {
  const a = new Machine();
  a.position = following('');
  a.send({ kind: 'survey-began' });
  a.position = following('a');
  a.send({ kind: 'survey-ended', sightings: [] });
  expect(a.isWithheld).toBe(true);
  a.send({ kind: 'survey-began' });
  a.nowMs += 2000;
  a.send({ kind: 'tick' });
  a.send({ kind: 'survey-ended', sightings: [] });
  expect(a.isWithheld).toBe(true);
  a.run(TICK_MS);
  expect(a.isWithheld).toBe(false);
});

it.for([
  [3000, 10_000],
  [60_000, 60_000],
] as const)('with a lease of %d ms, a generation waits for %d ms', ([ttlMs, waitMs]) => {
  const a = serving();
  a.leases.set('1', ttlMs);
  a.position = following('');
  expect(a.run(waitMs, standby('b'), standby('c'))).toBeUndefined();
  expect(a.run(4000, standby('b'), standby('c'))).toMatchObject({ kind: 'renew', keepsData: true });
});

it('counts the absence of the others from the arrival of a majority', () => {
  const a = serving();
  a.position = following('');
  expect(a.run(300_000, gone('b'), gone('c'))).toBeUndefined();
  expect(whyNotReady(a.state, a.moment)).toContain('needs 2 of the 3 copies');
  expect(a.run(30_000, standby('b'), gone('c'))).toBeUndefined();
  expect(a.run(4000, standby('b'), gone('c'))).toMatchObject({ kind: 'renew' });
});

it('remembers the number of copies, which only a leader lowers', () => {
  const a = new Machine();
  a.position = following('b');
  a.run(TICK_MS, voter('b', { leaderId: 'b' }, { copies: 7 }));
  a.run(TICK_MS);
  a.restart(0);
  expect(a.report.copies).toBe(7);
  a.run(TICK_MS, voter('b', { leaderId: 'b' }, { copies: 4 }));
  expect(a.report.copies).toBe(4);
});

it('keeps its precedence through a quick restart', () => {
  const a = serving();
  a.restart(20_000);
  expect(a.run(5000, successor(START_MS + 40_000))).toBeUndefined();
  expect(a.isWithheld).toBe(false);
});

it.for([0, 5000])('but not over a cluster that started meanwhile, and is found after %d ms', (hiddenMs) => {
  const a = serving();
  a.restart(20_000);
  const other = leader('d', since(a.nowMs - 10_000));
  a.run(hiddenMs);
  expect(a.run(5000, other)).toBeUndefined();
  expect(whyNotReady(a.state, a.moment)).toContain('recover({ yield: true }) here');
});

it.for([0, 5000])(
  'keeps its data if a successor started just before its restart, and is found after %d ms',
  (hiddenMs) => {
    const a = serving();
    a.run(3000);
    const other = successor(a.nowMs - 1000);
    a.restart(1000);
    a.run(hiddenMs);
    expect(a.run(120_000, other)).toBeUndefined();
    expect(whyNotReady(a.state, a.moment)).toContain('recover({ yield: true }) here');
  },
);

it('warns that a former generation that returned during its restart lacks its writes', () => {
  const a = serving();
  const replaced = [{ clusterId: 'd', cause: 'majority-lost', lost: 'recent-changes' }] as const;
  a.run(TICK_MS, voter('b', { leaderId: 'a' }, { replaced }));
  a.restart(20_000);
  expect(a.run(5000, leader('d', since(a.nowMs - 10_000)))).toBeUndefined();
  expect(whyNotReady(a.state, a.moment)).toContain('lacks all writes since this cluster replaced it');
});

it.for(['restart', 'pause'])('loses it in a long %s', (outage) => {
  const a = serving();
  a.nowMs += 60_000;
  if (outage === 'restart') a.restart(0);
  expect(a.isWithheld).toBe(true);
  expect(a.run(TICK_MS, successor(a.nowMs - 1))).toMatchObject({ kind: 'yield' });
});

it('inherits the precedence of the cluster that it joins', () => {
  const a = new Machine();
  a.run(TICK_MS, voter('b', { leaderId: 'a' }, since(5)));
  expect(a.run(5000, successor(6))).toBeUndefined();
  expect(a.isWithheld).toBe(false);
});

it('ranks a successor after the former cluster, although its clock is behind', () => {
  const a = new Machine();
  a.run(TICK_MS, voter('b', { leaderId: 'a' }, since(2 * START_MS)));
  a.position = { ...a.position, clusterId: 'new' };
  a.run(TICK_MS);
  expect(a.report.tenure?.quorumSinceMs).toBeGreaterThan(2 * START_MS);
});

it('tells the app once of another cluster, and is not ready while it holds a former lock', () => {
  const a = serving();
  a.leases.set('1', 20_000);
  const change = a.run(TICK_MS, leader('d', since(1)));
  if (change?.kind !== 'yield') throw new Error('it has not yielded');
  a.send({ kind: 'left', change, wasMember: true });
  a.position = { ...a.position, clusterId: 'd', member: null };
  expect(a.run(TICK_MS)).toEqual({
    kind: 'notify',
    change: { cause: 'clusters-met', lost: 'everything', clusterId: 'd', formerClusterId: 'old' },
  });
  expect(a.run(19_000)).toBeUndefined();
  expect(whyNotReady(a.state, a.moment)).toContain('still holds locks');
  a.run(3000);
  expect(whyNotReady(a.state, a.moment)).toBeNull();
});
