import { KVService, RpcError, StatusCode } from '@understudy/protocol';
import { ClientPort, HostGuard, type RpcTarget, rpcBackend } from '@understudy/rpc-server';

const unimplemented = (): RpcError => new RpcError(StatusCode.UNIMPLEMENTED, 'only Range is served here');

/** Answers each Range with a count of 7, whoever asks: gRPC, JSON or WebSocket. */
const target: RpcTarget = {
  unary: async (method) => {
    if (method === KVService.methods.range) return { kvs: [], more: false, count: 7n };
    throw unimplemented();
  },
  stream: () => {
    throw unimplemented();
  },
};

const tcpPort = process.env['PORT'] ?? 23790;
const version = { server: 'example/1', body: { example: '1' } };
const guard = new HostGuard({ ownHosts: [], extraHosts: [], origins: [] });
const metrics = async () => ({ contentType: 'text/plain', text: '' });
const probes = { version, live: () => true, notReady: async () => null, metrics };
const limits = { maxRequestBytes: 1_572_864, maxConcurrentStreams: 100 };
const keepAlive = { keepAliveMinTimeMs: 5000, keepAliveIntervalMs: 7_200_000, keepAliveTimeoutMs: 20_000 };
const member = { id: 1, clusterId: 2 };

const port = new ClientPort(version);
await port.listen([`http://127.0.0.1:${tcpPort}`], [], guard, null);
port.open(rpcBackend({ target, guard, probes, member, logger: console }, { ...limits, ...keepAlive }), probes);
const answer = await fetch(`http://127.0.0.1:${tcpPort}/v3/kv/range`, { method: 'POST', body: '{"key":"YQ=="}' });
console.log(await answer.text()); // {"count":"7"}
await port.close();
