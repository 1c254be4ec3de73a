/**
 * The chart in the lab: each scenario, and then 50 random sequences. They run side by side in one lab, and each test waits
 * for the outcome of its own. `pnpm lab` runs single ones.
 */
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expectSafe } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { faultsOf, SCENARIO_NAMES, seedNames, stallsOf } from '../../src/lab/catalogue.js';
import { AT_ONCE, buildParts, cleanUp, lacksLab, runLab } from '../../src/lab/enter.js';
import { type Outcome, rowOf, TABLE_HEAD } from '../../src/lab/outcome.js';

const NAMES = [...SCENARIO_NAMES, ...seedNames(50)];
const BUILD_MS = 600_000;
const ALL_MS = 45 * 60_000;

describe.skipIf(lacksLab())('the chart loses no write, founds one cluster, and goes on writing', () => {
  const outcomes = new Map<string, Outcome>();
  const waiting = new Map<string, (outcome: Outcome) => void>();
  const ending = new AbortController();
  let directory: string;
  let lab: Promise<unknown>;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'lab-'));
    const order = { ...(await buildParts(directory)), scenarios: NAMES, atOnce: AT_ONCE };
    const onOutcome = (outcome: Outcome): void => {
      outcomes.set(outcome.name, outcome);
      waiting.get(outcome.name)?.(outcome);
    };
    lab = runLab(order, onOutcome, ending.signal).catch((error: unknown) => error);
  }, BUILD_MS);

  afterAll(async () => {
    ending.abort();
    await lab;
    const all = [...outcomes.values()];
    console.info([TABLE_HEAD, ...all.map(rowOf)].join('\n'));
    await cleanUp(
      directory,
      all.length < NAMES.length || all.some((one) => [...faultsOf(one), ...stallsOf(one)].length > 0),
    );
  });

  function outcomeOf(name: string): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      const known = outcomes.get(name);
      if (known !== undefined) resolve(known);
      waiting.set(name, resolve);
      void lab.then((cause) => reject(new Error('the lab has ended before this scenario', { cause })));
    });
  }

  it.each(NAMES)('%s', { timeout: ALL_MS }, async (name) => {
    const outcome = await outcomeOf(name);
    const details = [...outcome.steps, outcome.logFolder].join('\n');
    expectSafe('acknowledged writes are lost', (outcome.lost ?? 0) > 0 ? [`${outcome.lost} in ${details}`] : []);
    expect([...faultsOf(outcome), ...stallsOf(outcome)], details).toEqual([]);
  });
});
