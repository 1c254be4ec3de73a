/** Where traces go, and how many. */
import { ConfigError, parseUrls } from '@understudy/data-dir';
import type { FilledOptions } from './defaults.js';

export interface TracingConfig {
  /** http(s)://host:port */
  readonly collectorUrl: string;
  readonly serviceName: string;
  readonly instanceId: string;
  /** The share of the calls without a context that are sampled, 0 to 1. */
  readonly ratio: number;
}

/** Null without `--enable-distributed-tracing`. Throws ConfigError. */
export function tracingFlags(options: FilledOptions): TracingConfig | null {
  if (!options.enableDistributedTracing) return null;
  const flag = 'distributed-tracing-address';
  const address = options.distributedTracingAddress;
  const isUrl = address.includes('://');
  if (address.includes(',') || !(isUrl || /.:\d+$/.test(address))) {
    throw ConfigError.forFlag(flag, `${JSON.stringify(address)} is neither HOST:PORT nor https://HOST:PORT`);
  }
  const [collectorUrl] = parseUrls(isUrl ? address : `http://${address}`, flag) as [string];
  return {
    collectorUrl,
    serviceName: options.distributedTracingServiceName,
    instanceId: options.distributedTracingInstanceId ?? options.name,
    ratio: options.distributedTracingSamplingRate / 1_000_000,
  };
}
