/**
 * `npm run bench`: real clusters on this machine, every write synced by a quorum, load from a process of its own. Where
 * `etcd` is installed, the same on it in turns, and all ratios at the end; without it, our figures alone.
 */
import './tested-server.js';

import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Command, InvalidArgumentError, Option } from 'commander';
import { chartOf } from './chart.js';
import { readFigures, saveFigures, worseLines } from './committed-figures.js';
import { Comparison } from './comparison.js';
import { benchGrowth } from './growth.js';
import { benchIdle } from './idle.js';
import { benchLearnerCopy } from './learner-copy.js';
import { benchLogins } from './logins.js';
import { benchLongAnswers } from './long-answers.js';
import { etcdVersion, machineFacts } from './machine.js';
import { stolenShare } from './machine-noise.js';
import { benchMemory } from './memory.js';
import { print } from './print.js';
import { benchPuts } from './puts.js';
import { benchRestart } from './restart.js';
import { benchStandbys } from './standbys.js';
import { benchWatches } from './watches.js';

const CHART = fileURLToPath(new URL('../../../docs/benchmarks.svg', import.meta.url));
const COMPARED = ['puts', 'watches', 'restart', 'idle', 'memory', 'learner', 'logins', 'answers'] as const;
const SCENARIOS = [...COMPARED, 'standbys', 'growth'] as const;
type Scenario = (typeof SCENARIOS)[number];

const command = new Command('bench')
  .description('Measures clusters of real processes, beside etcd if it is installed.')
  .addOption(
    new Option('--only <scenarios...>', 'some of the scenarios')
      .choices(SCENARIOS)
      .default(COMPARED, `${COMPARED.join()}: all lines that are compared`),
  )
  .option('--runs <count>', 'interleaved runs of each load and restart', count, 5)
  .option('--puts <count>', 'puts: in one run with many clients', count, 50_000)
  .option('--value-bytes <bytes>', 'size of a value', count, 256)
  .option('--watchers <count>', 'watches: how many of one key', count, 1000)
  .option('--watched-puts <count>', 'watches: puts of that key in a run', count, 300)
  .option('--restart-keys <counts>', 'restart: keys that are stored, with commas between', counts, [100_000, 1_000_000])
  .option('--rss-puts <count>', 'memory: puts before it is read', count, 200_000)
  .option('--idle-seconds <seconds>', 'idle: how long', count, 30)
  .option('--settle-seconds <seconds>', 'idle: how long the servers rest before it is measured again', count, 300)
  .option('--learner-megabytes <count>', 'learner: what it has to copy', count, 500)
  .option('--learner-runs <count>', 'learner: copies, each on a cluster of its own', count, 5)
  .option('--learner-load <count>', 'learner: puts a second meanwhile', count, 1000)
  .option('--users <count>', 'logins: how many at once', count, 100)
  .option('--answer-megabytes <count>', 'answers: size of one by gRPC, up to 1000; a tenth as JSON', count, 1000)
  .option('--standbys <count>', 'standbys: how many', count, 100)
  .option('--standby-seconds <seconds>', 'standbys: how long the leader is watched', count, 60)
  .option('--growth-keys <counts>', 'growth: keys that are stored', counts, [1e3, 1e4, 1e5, 1e6, 1e7])
  .option('--growth-voters <counts>', 'growth: voters', counts, [1, 3, 5, 7])
  .option('--growth-watchers <counts>', 'growth: watchers of one key', counts, [1, 100, 10_000])
  .addOption(new Option('--wal-engine <engine>', 'of the logs of our members').choices(['segments', 'level']))
  .option('--save', 'write the ratios to tools/bench/figures.json, and their chart to docs/benchmarks.svg')
  .option('--no-etcd', 'measure only our own clusters');

const options = command.parse().opts<{
  only: readonly Scenario[];
  runs: number;
  puts: number;
  valueBytes: number;
  watchers: number;
  watchedPuts: number;
  restartKeys: readonly number[];
  rssPuts: number;
  idleSeconds: number;
  settleSeconds: number;
  learnerMegabytes: number;
  learnerRuns: number;
  learnerLoad: number;
  users: number;
  answerMegabytes: number;
  standbys: number;
  standbySeconds: number;
  growthKeys: readonly number[];
  growthVoters: readonly number[];
  growthWatchers: readonly number[];
  walEngine?: string;
  save?: true;
  etcd: boolean;
}>();

// Every member inherits it, whichever scenario starts it, and etcd ignores it.
if (options.walEngine !== undefined) process.env['UNDERSTUDY_WAL_ENGINE'] = options.walEngine;
const version = options.etcd ? etcdVersion() : null;
const etcd = version !== null;
const machine = `${machineFacts()} · ${etcd ? `etcd ${version}` : 'without etcd'}`;
const { runs, valueBytes } = options;
const comparison = new Comparison();
print(machine);
print(`${valueBytes}-byte values, distinct keys; CPU in µs per put; servers leader first`);
if (options.walEngine !== undefined) print(`--wal-engine=${options.walEngine}`);

const RUN: Readonly<Record<Scenario, () => Promise<void>>> = {
  puts: () => benchPuts(comparison, { runs, puts: options.puts, valueBytes, etcd }),
  watches: () =>
    benchWatches(comparison, { runs, watchers: options.watchers, puts: options.watchedPuts, valueBytes, etcd }),
  restart: async () => {
    for (const keys of options.restartKeys) await benchRestart(comparison, { runs, keys, valueBytes, etcd });
  },
  idle: () => benchIdle(comparison, { seconds: options.idleSeconds, settleSeconds: options.settleSeconds, etcd }),
  memory: () => benchMemory(comparison, { puts: options.rssPuts, valueBytes, etcd }),
  learner: () =>
    benchLearnerCopy(comparison, {
      runs: options.learnerRuns,
      megabytes: options.learnerMegabytes,
      putsPerSecond: options.learnerLoad,
      beforeSeconds: 10,
      etcd,
    }),
  logins: () => benchLogins(comparison, { runs, users: options.users, etcd }),
  answers: () => benchLongAnswers(comparison, { runs, megabytes: options.answerMegabytes, etcd }),
  standbys: () => benchStandbys({ count: options.standbys, seconds: options.standbySeconds }),
  growth: () =>
    benchGrowth({
      keys: options.growthKeys,
      voters: options.growthVoters,
      watchers: options.growthWatchers,
      valueBytes,
    }),
};
for (const scenario of options.only) {
  const stolen = stolenShare();
  // A whole run takes more than half an hour, so one failure must not cost the figures of the others.
  await RUN[scenario]().catch((error: unknown) => {
    console.error(`the scenario ${scenario} failed:`, error);
    process.exitCode = 1;
  });
  print(`${scenario}: the host of this machine took ${stolen().toFixed(1)} % of its processors`);
}

const lines = comparison.lines();
if (lines.length > 0) comparison.print();
const worse = worseLines(lines, readFigures()?.lines ?? []);
if (worse.length > 0) print(`\nworse than the committed figures:\n  ${worse.join('\n  ')}`);
if (options.save) writeFileSync(CHART, chartOf(saveFigures(machine, lines)));

function count(text: string): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value > 0) return value;
  throw new InvalidArgumentError('It must be a whole number above 0.');
}

function counts(text: string): number[] {
  return text.split(',').map(count);
}
