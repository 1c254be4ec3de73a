/** The two ways to an `RpcTarget`: the port that serves it, and a port that forwards to that one. */
import { expect, onTestFinished } from 'vitest';
import {
  type ClientBackend,
  ClientMemory,
  type ClientMemoryDeps,
  type ClientMemoryOptions,
  ClientPort,
  forwardingBackend,
  type GrpcServerOptions,
  HostGuard,
  type RpcBackendDeps,
  type RpcTarget,
  rpcBackend,
} from '../src/index.js';

export const WAYS = ['serving', 'forwarding'] as const;
export type Way = (typeof WAYS)[number];

export const PORT_OPTIONS: GrpcServerOptions = {
  maxRequestBytes: 10 * 1024 * 1024,
  maxConcurrentStreams: 10_000,
  keepAliveMinTimeMs: 5000,
  keepAliveIntervalMs: 7_200_000,
  keepAliveTimeoutMs: 20_000,
};
export const ALLOWED_ORIGIN = 'http://app.test';

const guard = new HostGuard({ ownHosts: [], extraHosts: ['store.test'], origins: [ALLOWED_ORIGIN] });
const probes = {
  version: { server: 'test/1', body: {} },
  live: () => true,
  notReady: async () => null,
  metrics: async () => ({ contentType: 'text/plain', text: '' }),
};

export interface TestPort {
  readonly url: string;
  /** The fields of each warning in its log. */
  readonly warnings: readonly object[];
  readonly memory: ClientMemory;
  close(): Promise<void>;
}

type Options = Partial<GrpcServerOptions> & { readonly memory?: ClientMemoryOptions & ClientMemoryDeps };

/** `options` apply only to the port that the client dials. All ports close when the test ends. */
export async function openWay(
  way: Way,
  target: Partial<RpcTarget>,
  options: Options = {},
): Promise<TestPort & { readonly member: TestPort }> {
  const member = await servingPort(target, way === 'serving' ? options : {});
  return { ...(way === 'serving' ? member : await forwardingPort([member.url], options)), member };
}

export function servingPort(
  target: Partial<RpcTarget>,
  options: Options = {},
  deps: Partial<RpcBackendDeps> = {},
): Promise<TestPort> {
  const fixed = { target: target as RpcTarget, guard, probes, member: { id: 1, clusterId: 2 }, ...deps };
  return open((logger) => rpcBackend({ ...fixed, logger }, { ...PORT_OPTIONS, ...options }), options);
}

/** The test may change `urls` later. */
export function forwardingPort(urls: readonly string[], options: Options = {}): Promise<TestPort> {
  const fixed = { guard, targets: () => urls.map((url) => new URL(url)), verify: async () => true };
  return open(
    (logger) => forwardingBackend({ ...fixed, logger }, { ...PORT_OPTIONS, ...options, mode: 'forward' }),
    options,
  );
}

async function open(backend: (logger: RpcBackendDeps['logger']) => ClientBackend, options: Options): Promise<TestPort> {
  const warnings: object[] = [];
  const error = (fields: object): void => expect.soft(fields).toBeUndefined();
  const logger = { info() {}, warn: (fields: object) => void warnings.push(fields), error };
  const memory = new ClientMemory(
    { logger, freeBytes: options.memory?.freeBytes },
    options.memory ?? { bytes: 512 * 1024 * 1024 },
  );
  const port = new ClientPort(probes.version, undefined, undefined, memory);
  const { client } = await port.listen(['http://127.0.0.1:0'], [], guard, null);
  port.open(backend(logger), probes);
  onTestFinished(() => port.close());
  return { url: client[0] as string, warnings, memory, close: () => port.close() };
}
