/** A scenario that a seed makes of the steps. The seed chooses settings and steps; their timing cannot be replayed. */
import { createHash } from 'node:crypto';
import { RESOLVERS } from '../network.js';
import * as steps from '../steps.js';
import type { Trial } from '../trial.js';
import type { Scenario } from './scenario.js';

const STEPS = 3;
const SIZES = [1, 1, 2, 3, 3, 4, 5];

type Pick = <T>(choices: readonly T[]) => T;

export function randomSequence(seed: number): Scenario {
  return {
    name: `seed-${seed}`,
    async run(trial) {
      const pick = pickerOf(seed);
      trial.release.tenant.resolver = pick([RESOLVERS.fresh, RESOLVERS.fresh, RESOLVERS.cached]);
      await trial.install(
        `replicas=${pick([1, 2, 3, 3, 3, 5])}`,
        `persistence.whenScaled=${pick(['Retain', 'Delete'])}`,
        // With the short one, slow pods lose their votes.
        `policy.failoverAfter=${pick(['60s', '5s'])}`,
      );
      for (let done = 0; done < STEPS; done++) await pick(stepsFor(trial, pick))();
    },
  };
}

/** Those that need no person at the present size: the only voter must not lose its volume. */
function stepsFor(trial: Trial, pick: Pick): (() => Promise<void>)[] {
  const replicas = trial.release.pods.length;
  const anyPod = (): number => pick([...Array(replicas).keys()]);
  const scale = () => steps.scale(trial, pick(SIZES.filter((size) => size !== replicas)));
  const ofAnySize = [
    ...[scale, scale, scale, scale],
    () => pick([steps.restart, steps.upgradeImage])(trial),
    () => steps.restartWithSlowPod(trial, anyPod(), pick([3000, 10_000])),
    () => steps.deleteAllPods(trial),
  ];
  const ofThreeVoters = [
    () => steps.loseVolume(trial, anyPod()),
    () => steps.loseVolume(trial, pick([0, 1, 2])),
    () => steps.podZeroFirstAndEmpty(trial, 5000),
    () => steps.cutOffFromApi(trial, anyPod(), 8000),
  ];
  return replicas < 3 ? ofAnySize : [...ofAnySize, ...ofThreeVoters];
}

function pickerOf(seed: number): Pick {
  let draws = 0;
  return <T>(choices: readonly T[]) => {
    const number = createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE();
    return choices[number % choices.length] as T;
  };
}
