/** The durations of reads and replicated commands, under etcd's names for them. */
import { type Command, commands } from '@understudy/state-machine';
import { Registry } from 'prom-client';
import { DurationHistogram, type Durations } from './durations.js';

/** etcd's names that differ from those of the commands here. */
const ETCD_NAMES: Partial<Record<keyof typeof commands, string>> = {
  compact: 'Compaction',
  compactByPolicy: 'Compaction',
  expireLease: 'LeaseRevoke',
  checkpointLeases: 'LeaseCheckpoint',
  grantToken: 'Authenticate',
  changeAlarms: 'Alarm',
  raiseAlarm: 'Alarm',
  raiseSpaceAlarm: 'Alarm',
  clearSpaceAlarms: 'Alarm',
  publishMember: 'ClusterMemberAttrSet',
};

/** Reads are no command. */
const RANGE = {};

const NAMES: ReadonlyMap<object, string> = new Map<object, string>([
  ...Object.entries(commands).map(([key, command]): [object, string] => {
    return [command, ETCD_NAMES[key as keyof typeof commands] ?? key.charAt(0).toUpperCase() + key.slice(1)];
  }),
  [RANGE, 'Range'],
]);

/** One histogram, whose rows have the name of an operation and whether it succeeded. */
class ByOperation {
  readonly #histogram: DurationHistogram;
  readonly #labels: (name: string) => Readonly<Record<string, string>>;
  /** The histograms by command, so that an observation needs one look-up. */
  readonly #succeeded = new Map<object, Durations>();
  readonly #failed = new Map<object, Durations>();

  constructor(histogram: DurationHistogram, labels: (name: string) => Readonly<Record<string, string>>) {
    this.#histogram = histogram;
    this.#labels = labels;
  }

  observe(operation: object, ok: boolean, durationMs: number): void {
    const durations = (ok ? this.#succeeded : this.#failed).get(operation) ?? this.#add(operation, ok);
    durations.observe(durationMs);
  }

  /** Two commands may have one name. */
  #add(operation: object, ok: boolean): Durations {
    const rows = ok ? this.#succeeded : this.#failed;
    const name = NAMES.get(operation) ?? 'Unknown';
    const [, known] = [...rows].find(([other]) => NAMES.get(other) === name) ?? [];
    const durations = known ?? this.#histogram.add({ ...this.#labels(name), success: String(ok) });
    rows.set(operation, durations);
    return durations;
  }
}

export class OperationTimings {
  /** The requests of clients since the start, and the sum of their durations. */
  readonly totals = { writes: 0, writeMs: 0, reads: 0, readMs: 0 };
  readonly registry = new Registry();
  readonly #requests = new ByOperation(
    new DurationHistogram({
      name: 'etcd_server_request_duration_seconds',
      help: 'From a request to its result, by operation.',
      labelNames: ['type', 'success'],
      firstMs: 1,
      bounds: 14,
      registers: [this.registry],
    }),
    (type) => ({ type }),
  );
  readonly #applied = new ByOperation(
    new DurationHistogram({
      name: 'etcd_server_apply_duration_seconds',
      help: 'Time to apply a command, by operation.',
      labelNames: ['version', 'op', 'success'],
      firstMs: 0.1,
      bounds: 20,
      registers: [this.registry],
    }),
    (op) => ({ version: 'v3', op }),
  );
  readonly #ranges = new ByOperation(
    new DurationHistogram({
      name: 'etcd_server_range_duration_seconds',
      help: 'Time to read a range, without the wait for the leader.',
      labelNames: ['success'],
      firstMs: 0.1,
      bounds: 20,
      registers: [this.registry],
    }),
    () => ({}),
  );

  applied(command: Command, ok: boolean, durationMs: number): void {
    this.#applied.observe(command, ok, durationMs);
  }

  /** `result` is null if there is none. */
  proposed(command: { readonly permission?: unknown }, result: object | null, beganMs: number): void {
    const ok = result !== null && (!('ok' in result) || result.ok === true);
    const durationMs = performance.now() - beganMs;
    this.#requests.observe(command, ok, durationMs);
    if (command.permission === null) return;
    this.totals.writes += 1;
    this.totals.writeMs += durationMs;
  }

  /** `readMs` is when the wait for what was acknowledged before was over; null if the range was not read. */
  ranged(ok: boolean, beganMs: number, readMs: number | null): void {
    const endMs = performance.now();
    this.#requests.observe(RANGE, ok, endMs - beganMs);
    this.totals.reads += 1;
    this.totals.readMs += endMs - beganMs;
    if (readMs !== null) this.#ranges.observe(RANGE, ok, endMs - readMs);
  }
}
