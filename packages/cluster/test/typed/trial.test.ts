import { expect, it } from 'vitest';
import { tryMigration } from '../../src/state/typed/trial.js';

// biome-ignore lint/suspicious/noExplicitAny: a migration changes the type of its state
type Step = (state: any) => unknown;

const STORED = {
  best: Number.NaN,
  settings: { days: 30 },
  items: new Map([['tea', { euros: 2 }]]),
  scores: [Number.NaN],
};

const tryStep = (migrate: Step) =>
  tryMigration({ copy: () => structuredClone(STORED), migrate, initial: { lowest: Number.NaN } });

it.each<[string, Step]>([
  ['state.settings.hours', ({ settings }) => (settings.hours = settings.day * 24)],
  ["state.items.get('tea').cents", ({ items }) => (items.get('tea').cents = items.get('tea').euro * 100)],
  ['state.total', (state) => Object.assign(state, { best: 0, total: state.sum + 1 })],
])('a migration that makes %s NaN is refused', (path, step) => {
  expect(() => tryStep(step)).toThrow(`it would make ${path} NaN`);
});

it.each<[string, Step]>([
  ['keeps a NaN', () => undefined],
  ['moves a NaN', (state) => Object.assign(state, { highest: state.best, best: undefined })],
  ['computes with a NaN', (state) => (state.doubled = state.scores.map((score: number) => score * 2))],
  ['sets a field that is NaN in initial', (state) => (state.lowest = Number.NaN)],
  ['copies an absent field', ({ settings }) => (settings.hours = settings.absent)],
])('a migration that %s is accepted', (_, step) => {
  expect(() => tryStep(step)).not.toThrow();
});
