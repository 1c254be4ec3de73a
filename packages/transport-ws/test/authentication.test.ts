import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Authority, lacks } from '@understudy/testbed';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { PinnedTransport, WsTransport, type WsTransportOptions } from '../src/index.js';
import { CLUSTER_ID, closeMembers, eventually, type Member, member } from './cluster.js';

const identity = { clusterId: CLUSTER_ID, memberId: 1, directoryId: 'd', bootCount: 1 };
const deps = { identity, admit: () => ({ ok: true }) as const };

afterEach(closeMembers);

test.each<unknown>([undefined, {}, { tls: { ca: 'a CA' } }, { tls: { cert: '', key: '' } }])(
  'a transport with the options %j does not start, and names what to write',
  (options) => {
    const message = expect.stringMatching(/\{ secret \}.*\{ authentication: 'none' \}/);
    const refusal = expect.objectContaining({ code: 'invalid-options', message });
    const log = { identity, lastIndex: () => 0 };
    expect(() => new WsTransport(deps, options as WsTransportOptions)).toThrow(refusal);
    expect(() => new PinnedTransport({ log }, { ...(options as object), file: 'unwritten' })).toThrow(refusal);
  },
);

test.each<unknown>([
  { authentication: 'none', secret: 'both' },
  { authentication: 'none', secret: undefined },
  { authentication: false },
  { tls: { cert: 'a', key: 'b', rejectUnauthorized: false } },
])('the options %o are refused', (options) => {
  expect(() => new WsTransport(deps, options as WsTransportOptions)).toThrow(/authenticat|secret/);
});

describe.skipIf(lacks('openssl'))('with certificates and no secret', () => {
  function certificate() {
    const folder = mkdtempSync(join(tmpdir(), 'transport-ws-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const authority = new Authority(folder);
    const { certFile, keyFile } = authority.sign('member');
    return { cert: readFileSync(certFile), key: readFileSync(keyFile), ca: readFileSync(authority.caFile) };
  }

  /** Member 2, which waits for member 1 behind an HTTPS server. */
  async function listening(tls: ReturnType<typeof certificate>, options: ServerOptions) {
    const logger = { info: vi.fn(), warn: vi.fn() };
    const two = await member(2, { options: { tls }, deps: { logger } });
    const server = createServer({ ...tls, ...options }).on('upgrade', (...all) => two.transport.handleUpgrade(...all));
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    two.transport.setPeers([{ id: 1, urls: [] }]);
    return { two, logger, url: `https://127.0.0.1:${(server.address() as AddressInfo).port}` };
  }

  async function dial(url: string, options: WsTransportOptions): Promise<Member> {
    const one = await member(1, { options });
    one.transport.setPeers([{ id: 2, urls: [url] }]);
    return one;
  }

  const hasFailed = ({ transport }: Member) =>
    eventually(() => (transport.peerDetails(2)?.counters.failedDials ?? 0) > 1);

  test('members of one CA connect', async () => {
    const tls = certificate();
    const one = await dial((await listening(tls, { requestCert: true })).url, { tls });
    await eventually(() => one.transport.peerStatus(2)?.connected === true);
  });

  test.each([
    ['the server asks for none', {}, 'same'],
    ['the caller has none', { requestCert: true, rejectUnauthorized: false }, 'none'],
    ["the caller has another CA's", { requestCert: true, rejectUnauthorized: false }, 'other'],
  ] as const)('a caller is refused if %s', async (_title, options, kind) => {
    const tls = certificate();
    const { two, logger, url } = await listening(tls, options);
    const own = { same: tls, none: {}, other: certificate() }[kind];
    await hasFailed(await dial(url, { tls: { ...own, ca: tls.ca } }));
    expect(logger.warn).toHaveBeenCalledWith(expect.any(String), expect.objectContaining({ code: 'no-certificate' }));
    expect(two.recorder.seen).toEqual([]);
  });

  test('no plain connection opens, in either direction', async () => {
    const [one, two] = [
      await member(1, { options: { tls: certificate() }, deps: { logger: { info() {}, warn() {} } } }),
      await member(2),
    ];
    one.transport.setPeers([two.address]);
    two.transport.setPeers([one.address]);
    await hasFailed(one);
    await eventually(() => (two.transport.peerDetails(1)?.counters.failedDials ?? 0) > 1);
    expect([...one.recorder.seen, ...two.recorder.seen]).toEqual([]);
  });
});
