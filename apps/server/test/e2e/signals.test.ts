// Signals that tools for logs send to every daemon.
import { TestCluster } from '@understudy/testbed';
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
