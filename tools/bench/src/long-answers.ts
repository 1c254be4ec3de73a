/**
 * One very long answer of a cluster of one, and the longest wait of another client meanwhile. That client asks for the
 * version again and again, so it waits for every long turn of the server's event loop, and for the system's scheduler.
 */
import { get } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { TestCluster } from '@understudy/testbed';
import { withClusters } from './clusters.js';
import type { Comparison } from './comparison.js';
import { runLoad } from './load-process.js';
import { measure } from './measure.js';
import { print, row } from './print.js';
import type { RangeLoadResult } from './range-load.js';
import { LARGE } from './server-flags.js';

export interface LongAnswersOptions {
  readonly runs: number;
  /** By gRPC; a tenth of it as JSON. */
  readonly megabytes: number;
  readonly etcd: boolean;
}

const VALUE_BYTES = 8000;
/** Bytes of a value in each byte of JSON, which has them in Base64. */
const JSON_DENSITY = 3 / 4;
const PROBE_PAUSE_MS = 2;

export async function benchLongAnswers(comparison: Comparison, options: LongAnswersOptions): Promise<void> {
  const { runs, megabytes, etcd } = options;
  const puts = Math.ceil((megabytes * 1e6) / VALUE_BYTES);
  const answers = [
    { protocol: 'gRPC', size: megabytes, keys: puts },
    { protocol: 'JSON', size: megabytes / 10, keys: Math.ceil((puts * JSON_DENSITY) / 10) },
  ];
  const work = async (clusters: readonly TestCluster[]): Promise<void> => {
    for (const cluster of clusters) {
      await measure(cluster, { inFlight: 64, puts, valueBytes: VALUE_BYTES, firstKey: 0, protocol: 'grpc' });
    }
    for (const { protocol, size, keys } of answers) {
      const name = `${size.toLocaleString('en')} MB by ${protocol}`;
      print();
      print(row([name, '', 'ms', 'others wait']));
      for (let run = 1; run <= runs; run += 1) {
        for (const cluster of clusters) {
          const { clientUrl } = await cluster.leader();
          const load = runLoad<RangeLoadResult>('./range-load.ts', [protocol, clientUrl, keys]);
          const [{ result }, waitMs] = await Promise.all([load, longestWaitMs(clientUrl, load)]);
          print(row([`run ${run}`, cluster.kind, Math.round(result.ms), waitMs.toFixed(1)]));
          comparison.add(cluster.kind, { name: `${name}: time`, unit: 'ms', better: 'less' }, result.ms);
          comparison.add(cluster.kind, { name: `${name}: longest wait of others`, unit: 'ms', better: 'less' }, waitMs);
        }
      }
    }
  };
  await withClusters(etcd, work, { voters: 1, flags: LARGE });
}

async function longestWaitMs(url: string, during: Promise<unknown>): Promise<number> {
  let isOver = false;
  void Promise.allSettled([during]).then(() => {
    isOver = true;
  });
  let longestMs = 0;
  while (!isOver) {
    const began = performance.now();
    await new Promise((resolve, reject) => {
      get(`${url}/version`, (response) => response.resume().on('end', resolve)).on('error', reject);
    });
    longestMs = Math.max(longestMs, performance.now() - began);
    await delay(PROBE_PAUSE_MS);
  }
  return longestMs;
}
