import { join } from 'node:path';
import { freePorts, ServerProcess, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import type { ReplicaStatus, Role } from '../../src/index.js';
import { call, EXAMPLE } from './job-queue.js';

function runExample(file: string, args: readonly number[] = []): ServerProcess {
  const program = new ServerProcess(process.execPath, [join(EXAMPLE, file), ...args.map(String)]);
  program.start();
  onTestFinished(() => program.stop());
  return program;
}

function becomes(port: number, wanted: Role): Promise<boolean> {
  return waitUntil(`port ${port} has a ${wanted}`, async () => {
    const { role, waitsFor } = await call<ReplicaStatus>(port, 'GET /status');
    return role === wanted && waitsFor === null;
  });
}

it("the job queue's database passes the conformance suite", async () => {
  const suite = runExample('queue.test.js');
  expect(await suite.exited(), suite.output).toMatchObject({ code: 0 });
});

it('one command runs the job queue, whose standby replaces a killed voter', { tags: ['slow'] }, async () => {
  const ports = await freePorts(8);
  const [first, second, third, standby] = ports as [number, number, number, number];
  const launcher = runExample('four-machines.js', ports);
  for (const port of [first, second, third]) await becomes(port, 'voter');
  await becomes(standby, 'standby');

  const job = { id: '1', task: 'send mail' };
  expect(await call(standby, 'POST /jobs', job)).toEqual({ id: '1', isNew: true });
  expect(await call(first, 'POST /jobs', job)).toEqual({ id: '1', isNew: false });
  for (const invalid of [{}, { id: '2' }, { ...job, id: {} }, { ...job, id: '\ud800' }, { id: '2', task: '\0' }])
    await expect(call(first, 'POST /jobs', invalid)).rejects.toMatchObject({ status: 400 });
  expect(await call(second, 'POST /take')).toEqual({ ...job, attempts: 1 });
  expect(await call(third, 'POST /take')).toBeNull();
  await call(third, 'POST /finish', job);
  await expect(call(standby, 'GET /jobs')).rejects.toMatchObject({ code: 'standby' });

  process.kill(Number(/voter, pid (\d+)/.exec(launcher.output)?.[1]), 'SIGKILL');
  await becomes(standby, 'voter');
  expect(await call(standby, 'GET /jobs')).toEqual([{ ...job, attempts: 1, done: 1 }]);
  expect(await launcher.end('SIGINT'), launcher.output).toMatchObject({ code: 0 });
});
