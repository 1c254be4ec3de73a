import { AuthenticateResponse, etcdErrors } from '@understudy/protocol';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Client } from '../src/index.js';
import { FakeCluster } from './fake/fake-cluster.js';

let cluster: FakeCluster;
beforeEach(async () => {
  cluster = await FakeCluster.start(1);
});
afterEach(() => cluster.close());

describe('a client with a user', () => {
  it('sends its token with every call, from the first', async () => {
    const tokens: (string | undefined)[] = [];
    cluster.member(0).intercept = (method, call) => {
      if (method.name === 'Put') tokens.push(call.token);
      return false;
    };
    const client = new Client({ endpoints: cluster.endpoints, auth: { user: 'root', password: 'secret' } });
    await Promise.all([client.put('a', ''), client.put('b', '')]);
    expect(tokens).toEqual(['token of root', 'token of root']);
    await client.close();
  });

  it('gets another token if the first is no longer valid', async () => {
    const member = cluster.member(0);
    const client = new Client(
      { endpoints: cluster.endpoints, auth: { user: 'root', password: 'secret' } },
      { backoffBaseMs: 5 },
    );
    await client.put('a', '');
    let forgotten = true;
    member.intercept = (method, call) => {
      if (method.name === 'Authenticate') forgotten = false;
      if (method.name !== 'Put' || !forgotten) return false;
      call.fail(etcdErrors.invalidAuthToken);
      return true;
    };
    await client.put('b', '');
    expect(member.countOf('Authenticate')).toBe(2);
    await client.close();
  });

  it('waits for a slow login until the call times out', async () => {
    cluster.member(0).intercept = ({ name }, call) => {
      if (name !== 'Authenticate') return false;
      // Longer than a dial and than most calls may take.
      setTimeout(() => call.respond(AuthenticateResponse.create({ token: 'late' })), 200);
      return true;
    };
    const client = new Client(
      { endpoints: cluster.endpoints, auth: { user: 'root', password: 'secret' } },
      { dialTimeoutMs: 50, timeoutMs: 50 },
    );
    await client.put('a', '', { timeoutMs: 5000 });
    expect(cluster.member(0).countOf('Authenticate')).toBe(1);
    await client.close();
  });

  it('gets the reason when the password is wrong', async () => {
    const client = new Client({ endpoints: cluster.endpoints, auth: { user: 'root', password: 'guess' } });
    await expect(client.put('a', '')).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: 'etcdserver: authentication failed, invalid user ID or password',
      outcome: 'not-applied',
    });
    expect(cluster.member(0).calls).toEqual(['Authenticate']);
    await client.close();
  });
});

describe('a credentials function', () => {
  it('is called again after it has thrown', async () => {
    const credentials = vi.fn(async () => ({ user: 'root', password: 'secret' })).mockRejectedValueOnce('sealed');
    await using client = new Client({ endpoints: cluster.endpoints, credentials }, { timeoutMs: 60_000 });
    const reasons: string[] = [];
    client.connections.on('failed', (_, { message }) => reasons.push(message));
    await client.put('a', '');
    expect(reasons.join()).toContain('the credentials function failed: sealed');
  });

  it('ends a watch if its password has never worked', async () => {
    await using client = new Client({
      endpoints: cluster.endpoints,
      credentials: () => ({ user: 'u', password: 'p' }),
    });
    await expect(client.watch('a').started).rejects.toThrow('authentication failed');
  });
});
