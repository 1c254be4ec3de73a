/** Scenarios of the chart run side by side in one lab, and each test waits for the outcome of its own. */
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expectSafe } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { faultsOf, stallsOf } from '../src/lab/catalogue.js';
import { AT_ONCE, buildParts, cleanUp, lacksLab, runLab } from '../src/lab/enter.js';
import { type Outcome, rowOf, TABLE_HEAD } from '../src/lab/outcome.js';

const BUILD_MS = 600_000;
const ALL_MS = 75 * 60_000;

export function describeLab(names: readonly string[]): void {
  describe.skipIf(lacksLab())('the chart loses no write, bootstraps one cluster, and goes on writing', () =>
    testsOf(names),
  );
}

function testsOf(names: readonly string[]): void {
  const outcomes = new Map<string, Outcome>();
  const waiting = new Map<string, (outcome: Outcome) => void>();
  const ending = new AbortController();
  let directory: string;
  let lab: Promise<unknown>;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'lab-'));
    const order = { ...(await buildParts(directory, names)), scenarios: names, atOnce: AT_ONCE };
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
    console.info([TABLE_HEAD, ...all.map(rowOf), ...all.flatMap(({ figures }) => figures)].join('\n'));
    await cleanUp(
      directory,
      all.length < names.length || all.some((one) => [...faultsOf(one), ...stallsOf(one)].length > 0),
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

  it.each(names)('%s', { timeout: ALL_MS }, async (name) => {
    const outcome = await outcomeOf(name);
    const details = [...outcome.steps, outcome.logFolder].join('\n');
    expectSafe('acknowledged writes are lost', outcome.lost > 0 ? [`${outcome.lost} in ${details}`] : []);
    expectSafe('two clusters are ready', outcome.split === null ? [] : [`${outcome.split} in ${details}`]);
    expect([...faultsOf(outcome), ...stallsOf(outcome)], details).toEqual([]);
  });
}
