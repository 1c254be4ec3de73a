/** What keeps members equal, as test cases for any kind of state. They compare outcomes, so a clock for logging is fine. */

import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { ReplicaState } from '../state/contracts.js';
import { isBug } from '../state/typed/command-result.js';
import { OTHER_MACHINES, runOn } from './other-machine.js';
import { Sandbox, type StateHarness, type TestedDatabase } from './tested-database.js';

export interface StateCase {
  readonly title: string;
  run<State extends ReplicaState>(harness: StateHarness<State>): Promise<void>;
}

const COMMANDS = Array.from({ length: 12 }, (_, at) => at + 1);
/** After how many commands a state is saved. */
const SAVES = [1, 6, 11];

interface Outcome {
  readonly result: unknown;
  readonly data: unknown;
  readonly digest: string | undefined;
}

function stateCase(title: string, body: (sandbox: Sandbox) => Promise<void>): StateCase {
  return { title, run: (harness) => Sandbox.run(harness, body) };
}

function outcomeOf(state: TestedDatabase, results: readonly unknown[] = []): Outcome {
  return { result: structuredClone(results), data: state.read(), digest: state.digest() };
}

function assertSame(found: Outcome, expected: Outcome, cause: string): void {
  for (const part of ['data', 'result', 'digest'] as const) {
    if (isDeepStrictEqual(found[part], expected[part])) continue;
    const message =
      part === 'digest' ? `digest() differs although read returns the same: it is not canonical, or ${cause}` : cause;
    throw new assert.AssertionError({
      message,
      actual: found[part],
      expected: expected[part],
      operator: 'deepStrictEqual',
    });
  }
}

/** A field that `read` does not show may still decide later commands. */
async function checkCopies(
  sandbox: Sandbox,
  copy: (saved: TestedDatabase) => Promise<TestedDatabase>,
  cause: string,
): Promise<void> {
  for (const count of SAVES) {
    const [original, saved] = [await sandbox.create(), await sandbox.create()];
    for (const state of [original, saved]) state.apply(...COMMANDS.slice(0, count));
    await saved.commit(count);
    const copied = await copy(saved);
    assertSame(outcomeOf(copied), outcomeOf(original), cause);
    for (const n of COMMANDS.slice(count))
      assertSame(
        outcomeOf(copied, copied.apply(n)),
        outcomeOf(original, original.apply(n)),
        `${cause}, as command ${n} shows`,
      );
  }
}

export const stateCases: readonly StateCase[] = [
  stateCase('apply depends on neither the clock nor random numbers', async (sandbox) => {
    for (const machine of OTHER_MACHINES) {
      const [here, there] = [await sandbox.create(), await sandbox.create()];
      assertSame(outcomeOf(there), outcomeOf(here), 'two new states differ');
      for (const n of COMMANDS) {
        const expected = outcomeOf(here, here.apply(n));
        const found = outcomeOf(
          there,
          runOn(machine, () => there.apply(n)),
        );
        assertSame(found, expected, `command ${n} reads the clock, random numbers or data outside the state`);
      }
    }
  }),

  stateCase('a state loses nothing when it is saved and opened again', (sandbox) =>
    checkCopies(sandbox, (saved) => saved.reopen(), 'a save and a restart have changed the state'),
  ),

  stateCase("another member's copy replaces the whole state", async (sandbox) => {
    for (const own of [[], COMMANDS]) {
      const install = async (saved: TestedDatabase): Promise<TestedDatabase> => {
        const target = await sandbox.create();
        target.apply(...own);
        await target.install(await saved.backup());
        return target;
      };
      await checkCopies(sandbox, install, 'restore or install has lost something, or kept a part of the former state');
    }
  }),

  stateCase('a digest, if the state has one, changes with the data', async (sandbox) => {
    const state = await sandbox.create();
    let before = outcomeOf(state);
    for (const n of COMMANDS) {
      const after = outcomeOf(state, state.apply(n));
      const hasChanged = !isDeepStrictEqual(after.data, before.data);
      if (n === 1) assert.ok(hasChanged, 'command 1 has not changed what read returns');
      if (hasChanged && after.digest !== undefined)
        assert.notEqual(after.digest, before.digest, `digest() ignores command ${n}`);
      before = after;
    }
  }),

  stateCase('a typed command stores plain data, and throws only on purpose', async (sandbox) => {
    const state = await sandbox.create();
    const { typed } = state;
    if (typed === null) return;
    for (const n of COMMANDS) {
      typed.onThrow = ({ command, error }) => {
        if (isBug(error)) assert.fail(`command ${n}, ${command}, has thrown ${error.stack}`);
      };
      state.apply(n);
    }
  }),
];
