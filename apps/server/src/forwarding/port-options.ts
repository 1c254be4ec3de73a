/** The flags of the client port, which are the same whether it serves or forwards. */
import type { GrpcServerOptions } from '@understudy/rpc-server';
import type { Config } from '../config/config.js';

export function portOptions(config: Config): GrpcServerOptions {
  return {
    maxRequestBytes: config.maxRequestBytes,
    maxConcurrentStreams: config.maxConcurrentStreams,
    keepAliveMinTimeMs: config.grpcKeepAliveMinTimeMs,
    keepAliveIntervalMs: config.grpcKeepAliveIntervalMs,
    keepAliveTimeoutMs: config.grpcKeepAliveTimeoutMs,
  };
}
