// Signals that tools for logs send to every daemon, and the delay of a stop.
import { TestCluster, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';

it.skipIf(process.platform === 'win32')('SIGUSR1 opens no debugger, and SIGUSR2 ends nothing', async () => {
  const cluster = await TestCluster.start({ voters: 1 });
  onTestFinished(() => cluster.stop());
  const { clientUrl, process: server } = cluster.members[0] as (typeof cluster.members)[0];
  for (const signal of ['SIGUSR1', 'SIGUSR2', 'SIGUSR1'] as const) {
    server.signal(signal);
    expect((await fetch(`${clientUrl}/health`)).ok).toBe(true);
  }
  expect(await server.end('SIGTERM')).toEqual({ code: 0, signal: null });
  expect(server.output).not.toMatch(/debugger|inspector/i);
});

it.skipIf(process.platform === 'win32')(
  'with --stop-delay, clients are served after SIGTERM until it is over',
  async () => {
    const cluster = await TestCluster.start({ voters: 1, flags: ['--stop-delay=1500ms'] });
    onTestFinished(() => cluster.stop());
    const { clientUrl, process: server } = cluster.member('n1');
    const beganMs = performance.now();
    server.signal('SIGTERM');
    const isServed = () =>
      fetch(`${clientUrl}/health`).then(
        ({ ok }) => ok,
        () => false,
      );
    await waitUntil('it serves no longer', async () => !(await isServed()));
    expect(performance.now() - beganMs).toBeGreaterThan(1400);
    expect(await server.exited()).toEqual({ code: 0, signal: null });
  },
);
