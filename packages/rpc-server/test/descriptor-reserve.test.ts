import { createServer } from 'node:http';
import { Server, Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import pino from 'pino';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { DescriptorReserve, reservesWithin } from '../src/http/descriptor-reserve.js';
import { connectVerified } from '../src/index.js';
import { servingPort } from './ways.js';

const said: { level: number; msg: string; refused?: number }[] = [];
const logger = pino({}, { write: (line: string) => void said.push(JSON.parse(line)) });

beforeEach(() => {
  said.length = 0;
  vi.useFakeTimers({ toFake: ['performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

describe('a reserve of file descriptors', () => {
  it.each([
    { limit: 300, firstForFiles: 236 },
    { limit: 4096, firstForFiles: 3840 },
    { limit: 65_536, firstForFiles: 65_024 },
  ])('keeps more for files if the limit is higher: $limit', ({ limit, firstForFiles }) => {
    const { members, clients } = reservesWithin(limit, logger);
    expect([members.admits(firstForFiles - 1), members.admits(firstForFiles)]).toEqual([true, false]);
    expect([clients.admits(firstForFiles - 65), clients.admits(firstForFiles - 64)]).toEqual([true, false]);
  });

  it('refuses connections with a descriptor near the limit, and logs the begin and the end of the shortage', () => {
    const reserve = new DescriptorReserve(logger, 'clients', 100, 1000);
    expect([899, 900, 999].map((descriptor) => reserve.admits(descriptor))).toEqual([true, false, false]);
    // Descriptors come and go at the limit: that is one shortage.
    vi.advanceTimersByTime(4000);
    expect([reserve.admits(500), reserve.admits(900)]).toEqual([true, false]);
    vi.advanceTimersByTime(6000);
    expect([reserve.admits(500), reserve.admits(501)]).toEqual([true, true]);
    expect(said.map(({ msg }) => msg)).toEqual([
      'file descriptors run out: new connections of clients are refused; raise the limit (ulimit -n)',
      'connections of clients are accepted again',
    ]);
    expect(said[1]?.refused).toBe(3);
  });

  it('leaves half of a small limit to connections', () => {
    const reserve = new DescriptorReserve(logger, 'clients', 100, 100);
    expect([reserve.admits(49), reserve.admits(50)]).toEqual([true, false]);
  });

  it('admits connections, and warns once, if Node does not reveal their descriptors', () => {
    const accept = vi.fn();
    const server = new Server(accept);
    new DescriptorReserve(logger, 'clients', 0, 1).protect(server);
    for (const socket of [new PassThrough(), new Socket().destroy()]) server.emit('connection', socket);
    expect(said).toEqual([]);
    for (const socket of [new Socket(), new Socket()]) server.emit('connection', socket);
    expect(said).toMatchObject([{ level: 40, field: '_handle.fd' }]);
    expect(accept).toHaveBeenCalledTimes(4);
  });

  it('also guards the connections on which clients are forwarded', async () => {
    const target = new URL((await servingPort({})).url);
    const connects = (limit: number): Promise<boolean> =>
      new Promise((resolve) => {
        const options = { reserve: new DescriptorReserve(logger, 'clients', 0, limit), verify: async () => true };
        connectVerified(target, undefined, options, (error, socket) => {
          socket.destroy();
          resolve(error === null);
        });
      });
    expect([await connects(100_000), await connects(1), said.length]).toEqual([true, false, 1]);
  });

  it('closes the connections that it does not admit, and leaves the others to the server', async () => {
    const serve = async (limit: number): Promise<number | string> => {
      const server = createServer((_request, response) => response.end()).listen(0, '127.0.0.1');
      new DescriptorReserve(logger, 'clients', 0, limit).protect(server);
      await new Promise((resolve) => server.once('listening', resolve));
      const { port } = server.address() as { port: number };
      const answer = await fetch(`http://127.0.0.1:${port}`).then(
        ({ status }) => status,
        () => 'refused',
      );
      server.close();
      return answer;
    };
    expect([await serve(100_000), await serve(1)]).toEqual([200, 'refused']);
  });
});
