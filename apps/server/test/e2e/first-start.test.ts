// What a new user reads in the logs of the tutorial's cluster.
import { expect, it, onTestFinished } from 'vitest';
import { equalMachines } from './equal-machines.js';

/** A busy machine is a real reason for a warning. */
const PATIENT = ['--election-timeout=5000', '--warning-unary-request-duration=1m'];

it('a first start and a clean stop log no warning, and no leader 0', { tags: ['slow'] }, async () => {
  const { cluster, machines } = await equalMachines(3, 3, 'activeSize=3', ['--log-level=info', ...PATIENT]);
  onTestFinished(() => cluster.stop());
  for (const { process } of machines) process.start();
  await Promise.all(machines.map(({ process, clientUrl }) => process.answers(`${clientUrl}/readyz`)));
  const exits = await Promise.all(machines.map(({ process }) => process.end('SIGTERM')));

  expect(exits.map(({ code }) => code)).toEqual([0, 0, 0]);
  const lines = machines.flatMap(({ process }) => process.output.split('\n'));
  expect(lines.filter((line) => line.includes('"msg":"stopped"'))).toHaveLength(3);
  expect(lines.filter((line) => !line.includes('"level":"info"') || /"0{16}"/.test(line))).toEqual([]);
});
