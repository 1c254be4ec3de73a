/**
 * Runs one seed: sends the same random operations to a new etcd and a new server, one after the other, until the
 * answers differ.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type ServerKind, TestCluster, waitUntil } from '@understudy/testbed';
import { Caller } from './caller.js';
import { compare, differences } from './differences.js';
import { extremes } from './extremes.js';
import { watchDiffers } from './known-differences.js';
import { type Aim, type Json, type Operation, Operations } from './operations.js';
import { Random } from './random.js';
import { compactionEnded, openWatches, watchNotes } from './watch-notes.js';

export interface FuzzOptions {
  readonly seed: number;
  /** How many random ones; or every number of every request at its extremes, which needs etcd 3.7. */
  readonly operations: number | 'extremes';
  /** The kind of server that is compared with etcd; `etcd` checks the comparison itself. */
  readonly kind: ServerKind;
  /** Called before each operation. */
  readonly onOperation?: (number: number, operation: Operation) => void;
}

export interface FuzzResult {
  readonly seed: number;
  /** The version of etcd, 3.`minor`. */
  readonly minor: number;
  /** Number of operations with equal answers. */
  readonly agreed: number;
  readonly events: number;
  readonly errors: number;
  /** Null if all answers are equal. */
  readonly difference: { readonly operation: Operation; readonly lines: readonly string[] } | null;
}

const SETTLE_MS = 30_000;
/** etcd checks every 100 ms for watches that must catch up, and does not report when they have. */
const CATCH_UP_MS = 200;
/**
 * The same before a compaction, which would end a watch that has not caught up; on a slow machine the check is late.
 */
const CATCH_UP_SURELY_MS = 1000;

export async function fuzz(options: FuzzOptions): Promise<FuzzResult> {
  const clusters = await Promise.all([startOne(options.kind), startOne('etcd')]);
  const [ours, theirs] = clusters.map(({ endpoints }) => new Caller(new URL(endpoints[0] as string).host)) as [
    Caller,
    Caller,
  ];
  try {
    return await new Run(ours, theirs, options).go();
  } catch (error) {
    const ended = clusters.filter(({ members }) => members.some((member) => !member.process.running));
    if (ended.length === 0) throw error;
    const outputs = ended.map(
      ({ kind, members }) => `${kind} has ended: ${members.map((member) => member.process.output)}`,
    );
    throw new Error(`seed ${options.seed}: ${(error as Error).message}\n${outputs.join('\n')}`, { cause: error });
  } finally {
    ours.close();
    theirs.close();
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  }
}

function startOne(kind: ServerKind): Promise<TestCluster> {
  return TestCluster.start({ kind, voters: 1 });
}

async function minorOf(etcd: Caller): Promise<number> {
  const status = await etcd.call('/etcdserverpb.Maintenance/Status', {});
  const version = status.ok ? String(status.response['version']) : '';
  const [, minor] = /^3\.(\d+)\./.exec(version) ?? [];
  if (minor === undefined) throw new Error(`not a version of etcd 3: '${version}'`);
  return Number(minor);
}

class Run {
  readonly #ours: Caller;
  readonly #theirs: Caller;
  readonly #options: FuzzOptions;
  readonly #operations: Operations;
  #aim: Aim = { revision: 1, compacted: 0 };
  #errors = 0;
  #minor = 0;
  /** Whether a watch was made since the last pause, and since the last long pause. */
  #catchingUp = false;
  #mayBeBehind = false;

  constructor(ours: Caller, theirs: Caller, options: FuzzOptions) {
    this.#ours = ours;
    this.#theirs = theirs;
    this.#options = options;
    this.#operations = new Operations(new Random(options.seed));
  }

  async go(): Promise<FuzzResult> {
    const { seed, operations: wanted, onOperation } = this.#options;
    this.#minor = await minorOf(this.#theirs);
    if (wanted === 'extremes' && this.#minor < 7) throw new Error(`the extremes need etcd 3.7, not 3.${this.#minor}`);
    const fixed = wanted === 'extremes' ? extremes() : [];
    const operations = wanted === 'extremes' ? fixed.length : wanted;
    for (let number = 0; number <= operations; number += 1) {
      const operation: Operation =
        number === operations ? { kind: 'settle' } : (fixed[number] ?? this.#operations.next(this.#aim));
      onOperation?.(number, operation);
      const lines = await this.#carryOut(operation);
      if (lines.length > 0) return this.#result(seed, number, { operation, lines });
    }
    return this.#result(seed, operations, null);
  }

  #result(seed: number, agreed: number, difference: FuzzResult['difference']): FuzzResult {
    const minor = this.#minor;
    const events = this.#theirs.told.reduce(
      (sum, { events }) => sum + ((events as unknown[] | undefined)?.length ?? 0),
      0,
    );
    return { seed, minor, agreed, events, errors: this.#errors, difference };
  }

  async #carryOut(operation: Operation): Promise<readonly string[]> {
    switch (operation.kind) {
      case 'call':
        return this.#call(operation.path, operation.request);
      case 'watch':
        return this.#watch(operation.request);
      case 'settle':
        return this.#settle();
    }
  }

  async #call(path: string, request: Json): Promise<readonly string[]> {
    if (path.endsWith('/Compact')) {
      // If a watch has not caught up yet, it is a race whether it loses its history.
      if (this.#mayBeBehind) await delay(CATCH_UP_SURELY_MS);
      this.#mayBeBehind = false;
      const unsettled = await this.#settle();
      if (unsettled.length > 0) return unsettled;
    }
    const [ours, theirs] = await Promise.all([this.#ours.call(path, request), this.#theirs.call(path, request)]);
    if (theirs.ok) {
      const header = theirs.response['header'] as { revision?: string } | undefined;
      const compacted = path.endsWith('/Compact') ? Number(request['revision'] ?? 0) : this.#aim.compacted;
      this.#aim = { revision: Number(header?.revision ?? this.#aim.revision), compacted };
    } else {
      this.#errors += 1;
    }
    return differences({ path, request, ours, theirs }, this.#minor);
  }

  /** Events arrive asynchronously: before a watch is made or ended, the others must have received the same. */
  async #watch(request: Json): Promise<readonly string[]> {
    const unsettled = await this.#settle();
    if (unsettled.length > 0) return unsettled;
    const cancel = request['cancel_request'] as { watch_id: string } | undefined;
    // A request to cancel a watch that does not exist gets no answer.
    if (cancel !== undefined && !openWatches(watchNotes(this.#theirs.told)).has(cancel.watch_id)) return [];
    const create = request['create_request'] as (Json & { watch_id: string }) | undefined;
    if (create !== undefined && compactionEnded(watchNotes(this.#theirs.told), create.watch_id)) return [];
    if (create !== undefined && watchDiffers(create, this.#aim.compacted, this.#minor)) return [];
    const [ours, theirs] = await Promise.all([this.#ours.watch(request), this.#theirs.watch(request)]);
    this.#catchingUp = true;
    this.#mayBeBehind = true;
    return compare(ours, theirs, 'watch');
  }

  async #settle(): Promise<readonly string[]> {
    if (this.#catchingUp) await delay(CATCH_UP_MS);
    this.#catchingUp = false;
    let lines: string[] = [];
    const agree = (): boolean => {
      const [ours, theirs] = [watchNotes(this.#ours.told), watchNotes(this.#theirs.told)];
      const ids = [...new Set([...ours.keys(), ...theirs.keys()])];
      lines = ids.flatMap((id) => compare([...(ours.get(id) ?? [])], [...(theirs.get(id) ?? [])], `watch ${id}`));
      return lines.length === 0;
    };
    await waitUntil('the watches agree', agree, SETTLE_MS).catch(() => undefined);
    return lines;
  }
}
