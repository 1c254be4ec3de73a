import { expect, it, vi } from 'vitest';
import { resolveOptions, SYSTEM_ENVIRONMENT } from '../src/replica/options.js';
import { ReplicaPort } from '../src/replica/replica-port.js';
import { Machine } from './machines.js';

const NO_RECORD = { code: 'ENOTFOUND', syscall: 'getaddrinfo' };
const OTHER_ADDRESS = { code: 'EADDRNOTAVAIL', syscall: 'listen' };

function open(url: string, electionTimeoutMs: number, listen: () => Promise<void>): Promise<void> {
  const options = { ...new Machine(url, 'unused', [url]).options, heartbeatIntervalMs: 1, electionTimeoutMs };
  const environment = { ...SYSTEM_ENVIRONMENT, network: { connect: undefined, listen } };
  return new ReplicaPort(resolveOptions(options, environment)).listen();
}

it('a start waits for its name, and binds no other address', async () => {
  const listen = vi.fn().mockRejectedValueOnce(NO_RECORD);
  await open('http://new.invalid:1', 1000, listen);
  expect(listen.mock.calls.map(([, { host }]) => host)).toEqual(['new.invalid', 'new.invalid']);
});

it.each([
  ['new.invalid', 'unavailable', NO_RECORD],
  ['moved.invalid', 'unavailable', OTHER_ADDRESS],
  ['192.0.2.1', 'invalid-argument', OTHER_ADDRESS],
])('if %s can never be bound, the code is %s', async (host, code, error) => {
  await expect(open(`http://${host}:1`, 5, () => Promise.reject(error))).rejects.toMatchObject({ code });
});
