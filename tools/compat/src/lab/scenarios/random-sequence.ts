/** A scenario that a seed makes of the steps. The seed chooses settings and steps; their timing cannot be replayed. */
import { createHash } from 'node:crypto';
import { RESOLVERS } from '../network.js';
import * as releaseSteps from '../release-steps.js';
import * as steps from '../steps.js';
import type { Trial } from '../trial.js';
import type { Scenario } from './scenario.js';

const STEPS = 4;
const SIZES = [1, 1, 2, 3, 3, 4, 5];

type Pick = <T>(choices: readonly T[]) => T;

export function randomSequence(seed: number): Scenario {
  return {
    name: `seed-${seed}`,
    async run(trial) {
      const pick = pickerOf(seed);
      trial.release.tenant.resolver = pick([RESOLVERS.fresh, RESOLVERS.fresh, RESOLVERS.cached]);
      const whenScaled = pick(['Retain', 'Retain', 'Delete']);
      await trial.install(
        `replicas=${pick([1, 2, 3, 3, 3, 5])}`,
        `persistence.whenScaled=${whenScaled}`,
        // With the short one, slow pods lose their votes.
        `policy.failoverAfter=${pick(['60s', '5s'])}`,
      );
      for (let done = 0; done < STEPS; done++) await pick(stepsFor(trial, pick, whenScaled === 'Retain'))();
    },
  };
}

/** Those that need no person at the present size: the only voter must not lose its volume. */
function stepsFor(trial: Trial, pick: Pick, keepsVolumes: boolean): (() => Promise<void>)[] {
  const replicas = trial.release.pods.length;
  const anyPod = (): number => pick([...Array(replicas).keys()]);
  const otherSize = (): number => pick(SIZES.filter((size) => size !== replicas));
  /** Pods whose loss the quorum survives. */
  const minority = (): number[] => (replicas < 3 ? [] : pick([[], [0], [anyPod()]]));
  const scale = () => steps.scale(trial, otherSize());
  const scaleToZero = () => releaseSteps.scaleToZero(trial, minority());
  const ofAnySize = [
    ...[scale, scale],
    ...(keepsVolumes ? [scaleToZero, scaleToZero] : []),
    () => releaseSteps.scaleWhilePaused(trial, otherSize()),
    () => releaseSteps.rollBack(trial),
    () => releaseSteps.reinstall(trial, minority()),
    () => releaseSteps.runBesideCopy(trial, pick(['objects', 'record', 'volumes'] as const), replicas < 3 ? [] : [2]),
    () => pick([steps.restart, steps.upgradeImage])(trial),
    () => steps.restartWithSlowPod(trial, anyPod(), pick([3000, 10_000])),
    () => steps.deleteAllPods(trial),
  ];
  const ofThreeVoters = [
    () => steps.loseVolume(trial, anyPod()),
    () => releaseSteps.restartWhilePending(trial, anyPod()),
    () => releaseSteps.scaleWhilePending(trial, anyPod(), otherSize()),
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
