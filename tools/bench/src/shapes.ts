/** The loads of puts, reads and watches that are compared with etcd. */
import { setTimeout as delay } from 'node:timers/promises';
import { enableAuthentication } from './authentication.js';
import type { Measurement } from './measure.js';
import type { Run, Shape } from './pairs.js';

export const SMALL_BYTES = 256;
/** A typical object of Kubernetes. */
const OBJECT_BYTES = 3072;
export const OBJECTS = { keys: 20_000, valueBytes: OBJECT_BYTES, connections: 10, watchers: 3 } as const;
export const FAN_OUT = { op: 'fan-out', watchers: 1000, connections: 10, valueBytes: 64 } as const;
/** Reads are measured when the servers have finished writing what was put. */
const REST_MS = 4000;

async function addSpeed(run: Run, name: string, shape: Shape, warmUp?: Partial<Shape>): Promise<Measurement> {
  const result = await run.warmLoad(name, shape, warmUp);
  run.add(`${name}: a second`, result.perSecond, '', 'more');
  addCosts(run, name, result);
  return result;
}

function addLatencies(run: Run, name: string, { p50Ms, p99Ms }: Measurement): void {
  run.add(`${name}: p50`, p50Ms, 'ms');
  run.add(`${name}: p99`, p99Ms, 'ms');
}

function addCosts(run: Run, name: string, result: Measurement): void {
  addLatencies(run, name, result);
  run.add(`${name}: CPU`, result.clusterCpuUs, 'µs');
  run.add(`${name}: peak memory`, result.peakMb, 'MB');
  // The event loop is our limit on a machine with many cores. No thread of etcd has such a role.
  if (run.cluster.kind === 'etcd') return;
  run.add(`${name}: the leader's event loop`, result.eventLoopUs, 'µs');
  run.add(`${name}: estimated limit a second`, 1e6 / result.eventLoopUs, '', 'more');
}

/** Measured on new members, and again after 40,000 puts: V8 needs that many commits to optimize their code. */
export async function putsOfOne(run: Run): Promise<void> {
  const name = 'put, 1 client';
  const shape = { op: 'put', leaderOnly: true, requests: 6000, valueBytes: SMALL_BYTES } as const;
  run.add(`${name}: p99, cold`, (await run.load(name, shape)).p99Ms, 'ms');
  await addSpeed(run, name, shape, { requests: 40_000 - shape.requests });
}

export async function putsOfMany(run: Run): Promise<void> {
  const name = 'put, 1,000 clients';
  const shape = { op: 'put', clients: 1000, connections: 100, requests: 120_000, valueBytes: SMALL_BYTES } as const;
  const result = await addSpeed(run, name, shape);
  run.add(`${name}: CPU of the leader`, result.leaderCpuUs, 'µs');
}

/** Measured on new members, while V8 compiles, and again after 30 seconds of load. */
export async function largePuts(run: Run): Promise<void> {
  const name = 'put of 64 kB';
  const shape = { op: 'put', clients: 16, connections: 4, seconds: 10, keys: 4000, valueBytes: 65_536 } as const;
  const cold = await run.load(name, shape);
  run.add(`${name}: a second, cold`, cold.perSecond, '', 'more');
  run.add(`${name}: CPU, cold`, cold.clusterCpuUs, 'µs');
  await addSpeed(run, name, shape, { seconds: 20 });
}

export async function smallGets(run: Run): Promise<void> {
  await run.fill(1, SMALL_BYTES);
  await addSpeed(run, 'get, 1,000 clients', { op: 'get', clients: 1000, connections: 100, requests: 150_000, keys: 1 });
}

/** As Kubernetes writes, with compactions, and a watch that wants previous values on each member. */
export async function updates(run: Run, name = 'compare and put of 3 kB, watched'): Promise<void> {
  await run.fill(OBJECTS.keys, OBJECT_BYTES);
  await addSpeed(run, name, { op: 'update', clients: 100, seconds: 15, compactSeconds: 7.5, ...OBJECTS });
}

/** The same between two compactions. */
export async function uncompactedUpdates(run: Run): Promise<void> {
  await run.fill(OBJECTS.keys, OBJECT_BYTES);
  await addSpeed(run, 'compare and put, no compactions', { op: 'update', clients: 100, seconds: 8, ...OBJECTS });
}

/** Those writes far below saturation, beside as many gets. Measured in turns, so that no other side uses the disk. */
export async function ordinaryLatencies(run: Run): Promise<void> {
  const name = 'ordinary day, 200 writes a second';
  await run.fill(OBJECTS.keys, OBJECT_BYTES);
  const shape = { op: 'day', perSecond: 200, seconds: 30, compactSeconds: 15, ...OBJECTS } as const;
  addLatencies(run, name, await run.warmLoad(name, shape, { seconds: 45 }));
}

/** Kubernetes' writes on a cluster with TLS and authentication, as the chart deploys it. */
export async function securedUpdates(run: Run): Promise<void> {
  await enableAuthentication(run.cluster);
  await updates(run, 'compare and put, TLS and authentication');
}

/** As Kubernetes reads: pages out of the last 30,000 objects, then single ones out of all 60,000. */
export async function reads(run: Run): Promise<void> {
  const all = { keys: 60_000 };
  await run.fill(all.keys, OBJECT_BYTES);
  await delay(run.scaled(REST_MS));
  const half = { firstKey: all.keys / 2, keys: all.keys / 2 };
  await addSpeed(run, 'page of 500 values of 3 kB', { op: 'list', clients: 4, connections: 3, seconds: 6, ...half });
  await addSpeed(run, 'get of 3 kB', { op: 'get', clients: 100, connections: 10, seconds: 6, ...all });
}

/** The events a second are given by the rate of puts, so only their costs are figures. It is also measured cold. */
export async function sharedWatches(run: Run): Promise<void> {
  const name = 'event, 1,000 watchers on ten streams';
  const shape = { ...FAN_OUT, perSecond: 20, requests: 200 };
  run.add(`${name}: CPU, cold`, (await run.load(name, shape)).clusterCpuUs, 'µs');
  addCosts(run, name, await run.warmLoad(name, shape, { perSecond: 200, requests: 4000 }));
}
