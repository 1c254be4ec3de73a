/**
 * `npm run bench`: real clusters on this machine, every write synced by a quorum, load from a process of its own. Where
 * `etcd` is installed, the same on it, and all ratios at the end; without it, our figures alone.
 */
import './tested-server.js';

import { existsSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SERVER_BIN } from '@understudy/testbed';
import { Command, InvalidArgumentError, Option } from 'commander';
import { chartOf } from './chart.js';
import { type Figures, linesOf, readFigures, saveFigures, worseLines } from './committed-figures.js';
import { Comparison } from './comparison.js';
import { ctlGets } from './ctl.js';
import { DATA_SETS, type DataSetSize } from './data-sets.js';
import { largeDeletion } from './deletion.js';
import { failovers } from './failover.js';
import { benchDistance } from './forward/distance.js';
import { benchForwardedDay } from './forward/forwarded-day.js';
import { stalledWatches } from './forward/stalled-watches.js';
import { buildGoLoad } from './go-load.js';
import { benchGrowth } from './growth.js';
import { benchIdle } from './idle.js';
import { benchLargeState } from './large-state.js';
import { benchLearnerCopy } from './learner-copy.js';
import { benchLibrary } from './library/throughput.js';
import { etcdVersion, machineFacts } from './machine.js';
import { stolenShare } from './machine-noise.js';
import { benchMemory } from './memory.js';
import { benchNodeClient } from './node-client/beside-etcd3.js';
import { kubernetesNodes } from './nodes.js';
import { offload } from './offload.js';
import { inPairs, type Side, type Work } from './pairs.js';
import { print } from './print.js';
import { benchReaders } from './readers.js';
import { benchReplacement } from './replacement.js';
import { benchRequestCounts } from './request-counts.js';
import { bytesWritten, restartAfterStop, restartsAfterKill } from './restart.js';
import { benchRestore } from './restore.js';
import { benchScrubber } from './scrubber.js';
import { HUGE } from './server-flags.js';
import {
  largePuts,
  ordinaryLatencies,
  putsOfMany,
  putsOfOne,
  reads,
  SMALL_BYTES,
  securedUpdates,
  sharedWatches,
  smallGets,
  uncompactedUpdates,
  updates,
} from './shapes.js';
import { benchDistantFollower } from './slow/distant-follower.js';
import { listFlood } from './slow/list-flood.js';
import { benchSlowDisk } from './slow/slow-disk.js';
import { benchSnapshotSave } from './snapshot-save.js';
import { benchStandbys } from './standbys.js';
import { tableOf } from './table.js';
import { benchControlPlanes } from './together/control-planes.js';
import { benchOrdinaryDay } from './together/ordinary-day.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const CHART = resolve(ROOT, 'docs/images/benchmarks.svg');
const COMPARED_UNDER_GO = [
  'large-puts',
  'gets',
  'day',
  'quiet-day',
  'day-latency',
  'forward',
  'forward-tls',
  'updates',
  'uncompacted',
  'secured',
  'reads',
  'watches',
  'restart',
  'failover',
  'deletion',
  'nodes',
  'slow-disk',
  'distant',
  'list-flood',
  'learner',
  'save',
] as const;
const NEED_GO = [...COMPARED_UNDER_GO, 'counts', 'offload'] as const;
const COMPARED = ['puts', ...COMPARED_UNDER_GO, 'kubernetes', 'idle', 'memory', 'restore', 'ctl'] as const;
const SCENARIOS = [
  ...COMPARED,
  'engines',
  'counts',
  'offload',
  'standbys',
  'readers',
  'growth',
  'scrubber',
  'large-state',
  'replacement',
  'library',
  'node-client',
] as const;
type Scenario = (typeof SCENARIOS)[number];

/** The scenarios that do not compare the two servers. */
const OWN_SIDES: Partial<Record<Scenario, Comparison['sides']>> = {
  engines: ['level', 'segments'],
  offload: ['understudy', 'baseline'],
  library: ['cluster', 'raft-node'],
  'node-client': ['client', 'etcd3'],
};

const SCENARIOS_HELP = `
Scenarios with both sides at the same moment, for CPU in percent of a core and peak memory:
  day         an ordinary day: --rate of Kubernetes' writes a second, and as many gets; needs Go
  quiet-day   the same at a fifth of that rate
  forward     the load of day through a standby, beside "etcd grpc-proxy"; only these two processes count.
              Before it, in turns: lists of 20 MB and puts of 1 MB over 30 ms, and 1,000 stalled watches
  forward-tls the load of day through them with TLS; needs openssl
  kubernetes  a control plane with 200 nodes and 2,000 pods, under load and at rest; needs Kubernetes and openssl
Scenarios under etcd's Go client, each run on a new cluster (without Go, only puts and engines run, under a Node client):
  puts        256 bytes, by 1 client and by 1,000
  large-puts  64 kB, by 16 clients: on new members, and after 30 seconds of load
  gets        one small key, by 1,000 clients
  updates     compare and put of 3 kB by 100 clients, with compactions and a watch on each member, as Kubernetes writes
  secured     the same with TLS and authentication, as the chart deploys it; needs openssl
  uncompacted updates without compactions
  day-latency the latency of 200 updates a second, beside 200 gets
  reads       pages of 500 values of 3 kB by 4 clients, and single values by 100, as Kubernetes reads
  watches     1,000 watchers of one key, which share ten streams; also on cold members
  restart     bytes that 100,000 puts write to the device, and restarts right after them, after SIGTERM and after a kill
  failover    the pause of writes after the leader is killed, or falls silent
  deletion    the pause of writes while one request deletes a million keys, with one voter and with three
  nodes       how many Kubernetes nodes could renew their leases
  slow-disk   bystanders' p99 and lost leases while the leader's syncs take 400 ms; needs Linux 5.19 and a C compiler
  distant     the same while a follower is a round trip of 300 ms away; needs ss
  list-flood  the same while one client keeps 1,000 lists in flight
  engines     puts and bytes written with --wal-engine level, to those with segments
  counts      system calls, wake-ups, handoffs, timers and peer messages for one request; needs perf, root and openssl
  offload     the time of the leader's event loop for an operation at the leader, at a standby and at a reader
Scenarios on one cluster for each side and data set, which the Go client fills:
  learner     a learner's copy under 200 and 1,000 puts a second: its time, the CPU time and the p99 of the puts
  save        the time of "etcdctl snapshot save", and the CPU time of the server; needs etcdctl
Scenarios under a Node client:
  idle        processor time and memory at rest
  memory      memory after puts
  restore     "snapshot restore" and "backup restore" of one member, with its first start; takes --runs and --percent
  ctl         the CPU time of "ctl get"; takes --runs and --percent
  standbys    what standbys cost the leader; TESTED_SERVER=CHECKOUT/dist/understudy.js runs the voters of another build
  readers     what watchers cost the voters, when they are on the voters and when they are on two readers
  growth      costs by the number of keys, voters and watchers (the watchers need Go)
  scrubber    the latency of puts during the daily pass of the scrubber, to that without one
  large-state 10 GB: fill, then restart, compact, defragment and feed a learner under 1,000 puts a second; needs 50 GB of disk
  replacement a whole failover with TLS and default timers under 100 puts a second, and its forecast; needs openssl
  node-client the CPU time of @understudy/client for a put and a get, to that of the package etcd3; needs etcd
Without a server:
  library     proposals with @understudy/cluster, to those with bare raft-node; takes --runs and --percent.
              TESTED_LIBRARY=CHECKOUT/packages/cluster/dist/index.js runs another build of the package

CPU in µs is the processor time of all members for one operation, unless a line names the leader.
An estimated limit is the rate at which the leader's event loop would use a whole core.`;

const command = new Command('bench')
  .description('Measures clusters of real processes, beside etcd if it is installed.')
  .addOption(
    new Option('--only <scenarios...>', 'some of the scenarios')
      .choices(SCENARIOS)
      .default(COMPARED, 'those that are compared with etcd'),
  )
  .option('--runs <count>', "pairs of runs of each scenario under etcd's Go client", count, 3)
  .option('--percent <count>', 'of the requests, keys and seconds of those scenarios, for a short trial', count, 100)
  .option('--rate <count>', 'day, forward: writes a second for each side; stay below saturation', count, 100)
  .option('--seconds <seconds>', 'day, forward, kubernetes at rest: how long it is measured', count, 240)
  .option('--against <file>', 'compare with the dist/understudy.js of another build, instead of etcd', file)
  .option('--against-node <file>', 'compare with our server on this Node executable, instead of etcd', file)
  .option('--rss-puts <count>', 'memory: puts before it is read', count, 200_000)
  .option('--idle-seconds <seconds>', 'idle: how long', count, 30)
  .option('--settle-seconds <seconds>', 'idle: how long the servers rest before it is measured again', count, 300)
  .addOption(
    new Option('--data-sets <names...>', 'learner, save, restore: a million values of 256 bytes, or 170,000 of 3 kB')
      .choices(Object.keys(DATA_SETS))
      .default(Object.keys(DATA_SETS), 'both'),
  )
  .option('--standbys <count>', 'standbys: how many', count, 100)
  .option('--standby-seconds <seconds>', 'standbys: how long the leader is watched', count, 60)
  .option('--watchers <count>', 'readers: watchers of one key, each with its own connection', count, 1000)
  .option('--watcher-seconds <seconds>', 'readers: how long each placement is measured', count, 30)
  .option('--growth-keys <counts>', 'growth: keys that are stored', counts, [1e3, 1e4, 1e5, 1e6, 1e7])
  .option('--growth-voters <counts>', 'growth: voters', counts, [1, 3, 5, 7])
  .option('--growth-watchers <counts>', 'growth: watchers of one key', counts, [1, 100, 10_000])
  .option('--deletion-keys <count>', 'deletion: keys that are stored and deleted', count, 1_000_000)
  .option('--large-keys <count>', 'large-state: keys, with 3,400 bytes each', count, 3_000_000)
  .option('--replaced-megabytes <counts>', 'replacement: the size of all values', counts, [200, 2000])
  .option('--replaced-value-bytes <count>', 'replacement: the size of each', count, 3072)
  .addOption(new Option('--wal-engine <engine>', 'of the logs of our members').choices(['segments', 'level']))
  .option('--save', 'replace the measured scenarios in tools/bench/figures.json, and draw docs/images/benchmarks.svg')
  .option('--no-etcd', 'measure only our own clusters')
  .addHelpText('after', SCENARIOS_HELP);

const options = command.parse().opts<{
  only: readonly Scenario[];
  runs: number;
  percent: number;
  rate: number;
  seconds: number;
  against?: string;
  againstNode?: string;
  rssPuts: number;
  idleSeconds: number;
  settleSeconds: number;
  dataSets: readonly DataSetSize[];
  standbys: number;
  standbySeconds: number;
  watchers: number;
  watcherSeconds: number;
  growthKeys: readonly number[];
  growthVoters: readonly number[];
  growthWatchers: readonly number[];
  deletionKeys: number;
  largeKeys: number;
  replacedMegabytes: readonly number[];
  replacedValueBytes: number;
  walEngine?: string;
  save?: true;
  etcd: boolean;
}>();

// Every member inherits it, whichever scenario starts it, and etcd ignores it.
if (options.walEngine !== undefined) process.env['UNDERSTUDY_WAL_ENGINE'] = options.walEngine;
const baseline: Side | null =
  (options.against ?? options.againstNode) === undefined
    ? null
    : { name: 'baseline', command: [options.againstNode ?? process.execPath, options.against ?? SERVER_BIN] };
const version = options.etcd && baseline === null ? etcdVersion() : null;
const etcd = version !== null;
const machine = `${machineFacts()} · ${etcd ? `etcd ${version}` : 'without etcd'}`;
print(machine);
if (baseline?.command) print(`baseline: ${baseline.command.join(' ')}`);
if (options.walEngine !== undefined) print(`--wal-engine=${options.walEngine}`);
const go = buildGoLoad();
if (!go) print(`Go is not installed: a Node client sends the puts, and these are left out: ${NEED_GO.join(', ')}`);
if (options.save && !(etcd && go && options.percent === 100)) {
  command.error('error: --save needs etcd, Go and --percent 100, or the figures could not be compared with later ones');
}

const valueBytes = SMALL_BYTES;
const pairs = { runs: options.runs, scale: options.percent / 100, client: go ? 'go' : 'grpc' } as const;
const other: Side | null = etcd ? { name: 'etcd', kind: 'etcd' } : baseline;
const servers: Side[] = [{ name: 'understudy' }, ...(other === null ? [] : [other])];
const spans = { sides: servers, seconds: options.seconds, scale: pairs.scale };
const day = { ...spans, rate: options.rate };
const serversWith = (settings: Partial<Side>) => ({
  ...pairs,
  sides: servers.map((side) => ({ ...side, ...settings })),
});
const inTurns =
  (...works: Work[]) =>
  (comparison: Comparison) =>
    inPairs(comparison, { ...pairs, sides: servers }, works);

const RUN: Readonly<Record<Scenario, (comparison: Comparison) => Promise<void>>> = {
  puts: inTurns(putsOfOne, putsOfMany),
  'large-puts': (comparison) => inPairs(comparison, serversWith({ flags: HUGE }), [largePuts]),
  gets: inTurns(smallGets),
  day: (comparison) => benchOrdinaryDay(comparison, day),
  'quiet-day': (comparison) => benchOrdinaryDay(comparison, { ...day, rate: day.rate / 5 }),
  'day-latency': inTurns(ordinaryLatencies),
  forward: async (comparison) => {
    await benchDistance(comparison, { ...pairs, sides: servers });
    await inTurns(stalledWatches)(comparison);
    await benchForwardedDay(comparison, day, { tls: false });
  },
  'forward-tls': (comparison) => benchForwardedDay(comparison, day, { tls: true }),
  kubernetes: (comparison) => benchControlPlanes(comparison, spans),
  updates: inTurns(updates),
  uncompacted: inTurns(uncompactedUpdates),
  secured: (comparison) => inPairs(comparison, serversWith({ tls: true }), [securedUpdates]),
  reads: inTurns(reads),
  watches: inTurns(sharedWatches),
  restart: inTurns(restartAfterStop, restartsAfterKill),
  failover: inTurns(failovers),
  nodes: inTurns(kubernetesNodes),
  'slow-disk': (comparison) => benchSlowDisk(comparison, { ...pairs, sides: servers }),
  distant: (comparison) => benchDistantFollower(comparison, { ...pairs, sides: servers }),
  'list-flood': inTurns(listFlood),
  engines: (comparison) => {
    const sides = comparison.sides.map((name) => ({ name, flags: [`--wal-engine=${name}`] }));
    return inPairs(comparison, { ...pairs, sides }, [putsOfOne, putsOfMany, bytesWritten]);
  },
  offload: (comparison) =>
    inPairs(comparison, { ...pairs, sides: servers.filter(({ kind }) => kind !== 'etcd') }, [offload]),
  counts: benchRequestCounts,
  idle: (comparison) =>
    benchIdle(comparison, { seconds: options.idleSeconds, settleSeconds: options.settleSeconds, etcd }),
  memory: (comparison) => benchMemory(comparison, { puts: options.rssPuts, valueBytes, etcd }),
  learner: (comparison) => benchLearnerCopy(comparison, { ...pairs, sides: servers, dataSets: options.dataSets }),
  save: (comparison) => benchSnapshotSave(comparison, { ...serversWith({ voters: 1 }), dataSets: options.dataSets }),
  restore: (comparison) => benchRestore(comparison, { ...pairs, sides: servers }, options.dataSets),
  ctl: (comparison) => inPairs(comparison, serversWith({ voters: 1 }), [ctlGets]),
  standbys: () => benchStandbys({ count: options.standbys, seconds: options.standbySeconds }),
  readers: () => benchReaders({ watchers: options.watchers, seconds: options.watcherSeconds }),
  growth: () =>
    benchGrowth({
      keys: options.growthKeys,
      voters: options.growthVoters,
      watchers: go ? options.growthWatchers : [],
      valueBytes,
    }),
  deletion: async (comparison) => {
    const work: Work = (run) => largeDeletion(run, options.deletionKeys);
    for (const voters of [1, 3]) await inPairs(comparison, serversWith({ voters }), [work]);
  },
  scrubber: benchScrubber,
  'large-state': () => benchLargeState(options.largeKeys),
  replacement: () => benchReplacement(options.replacedMegabytes, options.replacedValueBytes),
  library: (comparison) => benchLibrary(comparison, pairs),
  'node-client': (comparison) => benchNodeClient(comparison, pairs),
};

const finished = new Map<Scenario, Comparison>();
for (const scenario of options.only) {
  if (!go && NEED_GO.some((name) => name === scenario)) continue;
  print(`\n${scenario}`);
  const comparison = new Comparison(...(OWN_SIDES[scenario] ?? servers.map(({ name }) => name)));
  const began = performance.now();
  const stolen = stolenShare();
  try {
    await RUN[scenario](comparison);
    finished.set(scenario, comparison);
  } catch (error) {
    // A whole run takes more than half an hour, so one failure must not cost the figures of the others.
    console.error(`the scenario ${scenario} failed:`, error);
    process.exitCode = 1;
  }
  const seconds = Math.round((performance.now() - began) / 1000);
  print(`${scenario}: ${seconds} s, in which the host of this machine took ${stolen().toFixed(1)} % of its processors`);
}

const compared = [...finished].filter(([scenario]) => COMPARED.some((name) => name === scenario));
const own = [...finished].filter(([scenario]) => scenario in OWN_SIDES).map(([, comparison]) => [comparison]);
for (const comparisons of [compared.map(([, comparison]) => comparison), ...own]) {
  if (comparisons.length > 0) print(`\n${tableOf(comparisons)}`);
}
const figures: Figures = Object.fromEntries(
  compared.map(([scenario, each]) => [scenario, { machine, lines: each.lines(), failures: each.failures() }]),
);
const worse = etcd && go && options.percent === 100 ? worseLines(linesOf(figures), linesOf(readFigures())) : [];
if (worse.length > 0) print(`\nworse than the committed figures:\n  ${worse.join('\n  ')}`);
if (options.save) writeFileSync(CHART, chartOf(linesOf(saveFigures(COMPARED, figures))));

function count(text: string): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value > 0) return value;
  throw new InvalidArgumentError('It must be a whole number above 0.');
}

function file(text: string): string {
  const path = resolve(ROOT, text);
  if (existsSync(path)) return path;
  throw new InvalidArgumentError(`${path} does not exist.`);
}

function counts(text: string): number[] {
  return text.split(',').map(count);
}
