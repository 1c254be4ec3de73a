// SOAK_MIB sets the size of the state.
import { hash, randomBytes } from 'node:crypto';
import { sized, waitUntil } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { Fleet, installApps, statusOf, TIMEOUT_MS } from './fleet.js';
import { call } from './job-queue.js';
import { expectAgreement, verify, Writer } from './queue-writer.js';

const STATE_MIB = Number(process.env['SOAK_MIB'] ?? sized({ smallest: 20, full: 500 }));
const TASK_BYTES = 256 * 1024;
/** The full size has the default timing. The smallest must also pass on a machine that stalls. */
const TIMING = sized({ smallest: { heartbeatIntervalMs: 30, electionTimeoutMs: 5000 }, full: {} });

it('a large SQLite state reaches a new member under load, without an election', { timeout: TIMEOUT_MS }, async () => {
  const fleet = new Fleet(await installApps(), 'queue-app.js', { OPTIONS: JSON.stringify(TIMING) });
  const { leader } = await fleet.bootstrap();
  const largeJobs = [];
  while (largeJobs.length * TASK_BYTES < STATE_MIB * 2 ** 20) {
    const task = randomBytes(TASK_BYTES / 2).toString('hex');
    const id = hash('sha256', task);
    await call(leader.port, 'POST /jobs-with-id', { id, task });
    // The app lists a long task as its hash.
    largeJobs.push({ id, task: id });
  }

  const newcomer = await fleet.addStandby();
  const writer = new Writer(fleet);
  await writer.progress();
  const { term, appliedIndex } = await statusOf(leader);
  const [beganMs, addedBefore] = [performance.now(), writer.added.length];
  await call(leader.port, 'POST /members', { url: newcomer.url });
  const hasState = async () => (await statusOf(newcomer)).appliedIndex > appliedIndex;
  await waitUntil('the new member has the state', hasState, TIMEOUT_MS);
  const tookMs = Math.round(performance.now() - beganMs);
  console.log(`${STATE_MIB} MiB took ${tookMs} ms, in which ${writer.added.length - addedBefore} jobs were added`);
  await expectAgreement([...fleet.machines]);
  await writer.stop();

  for (const machine of fleet.machines) expect(await statusOf(machine)).toMatchObject({ term });
  expect((await verify(fleet, [writer])).slice(0, largeJobs.length)).toMatchObject(largeJobs);
});
