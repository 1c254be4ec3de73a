/** Process 1 of the lab's namespaces; all that it starts ends with it. It sends each outcome to its parent. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { ROOT } from '../deploy-files.js';
import { scenarioOf } from './catalogue.js';
import type { LabOrder } from './enter.js';
import { type Lab, startLab } from './lab.js';
import { Release } from './release.js';
import type { Scenario } from './scenarios/scenario.js';
import { Trial } from './trial.js';

async function carryOut(lab: Lab, { name, run, mostVoters }: Scenario): Promise<void> {
  const trial = new Trial(await Release.inNewNamespace(lab, name));
  let problem: string | null = null;
  try {
    await run(trial);
    await trial.verify(mostVoters);
  } catch (error) {
    problem = (error as Error).message;
    await trial.release.ctl('status').catch(() => undefined);
  }
  await trial.stop();
  await new Promise((resolve) => process.send?.(trial.outcome(name, problem), resolve));
  await trial.release.discard();
}

// Process 1 ignores the signal that interrupts its parent.
process.once('disconnect', () => process.exit(1));

const order = JSON.parse(process.argv[2] as string) as LabOrder;
const lab = await startLab(order);
const scenarios = order.scenarios.map(scenarioOf);
const waiting = scenarios.filter(({ alone }) => alone !== true);
const work = async (): Promise<void> => {
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await carryOut(lab, next);
};
await Promise.all(Array.from({ length: order.atOnce }, work));
for (const scenario of scenarios) if (scenario.alone === true) await carryOut(lab, scenario);
if (order.shell === true) {
  await once(spawn('bash', { cwd: ROOT, env: lab.environment('default'), stdio: 'inherit' }), 'exit');
}
process.exit(0);
