/**
 * The clients of a corruption run. Their writes and watches need old values, which a restart takes out of the cache. Each
 * value follows from its key and version, and each revision has one change, so every answer can be checked.
 */

import { CompareResult, CompareTarget } from '@understudy/mvcc';
import {
  CompactionRequest,
  Compare,
  type KeyValue,
  KVService,
  PutRequest,
  RangeRequest,
  type RangeResponse,
  RpcError,
  StatusCode,
  TxnRequest,
  type TxnResponse,
  WatchCreateRequest,
  type WatchResponse,
  WatchService,
} from '@understudy/protocol';
import type { Writes } from '../guarantees/writes.js';
import { HungUp } from '../machines/base-machine.js';
import type { Machine, Peer } from '../machines/machine.js';
import type { Random } from '../random.js';

export const KEYS = 150;
const CALL = { raw: null, timeoutMs: 5_000 };
const KEPT_REVISIONS = 40;

const keyOf = (n: number): Buffer => Buffer.from(`k${1000 + n}`);
const numberOf = ({ key }: KeyValue): number => Number(Buffer.from(key).toString().slice(1)) - 1000;
/** Two of three are long enough for a value file. */
const contentOf = (n: number, version: number): Buffer => Buffer.alloc(n % 3 === 0 ? 40 : 400, `${n}.${version} `);

export class Clients {
  answers = 0;
  /** The highest revision that an answer had. */
  revision = 0;
  /** The highest version of each key that an answer had. */
  private readonly versions = new Array<number>(KEYS).fill(0);
  /** The stream on each machine, and the revision of its next event. */
  private readonly watches = new Map<Machine, { peer: Peer | null; next: number }>();

  constructor(
    private readonly random: Random,
    private readonly writes: Writes,
    private readonly wrong: (text: string) => void,
  ) {}

  get areWatchesCurrent(): boolean {
    return [...this.watches.values()].every(({ next }) => next > this.revision);
  }

  /** False if the call has failed. */
  async update(machine: Machine, n = this.random.below(KEYS)): Promise<boolean> {
    const [key, version] = [keyOf(n), this.versions[n] as number];
    const byValue = version > 0 && this.random.chance(0.3);
    const condition = byValue
      ? { target: CompareTarget.value, value: contentOf(n, version) }
      : { target: CompareTarget.version, version };
    const other = this.random.below(KEYS);
    const otherVersion = this.versions[other] as number;
    const request = TxnRequest.create({
      compare: [Compare.create({ key, result: CompareResult.equal, ...condition })],
      success: [
        { requestPut: PutRequest.create({ key, value: contentOf(n, version + 1) }) },
        { requestRange: RangeRequest.create({ key: keyOf(other) }) },
      ],
      failure: [{ requestRange: RangeRequest.create({ key }) }],
    });
    const answer = await this.call<TxnResponse>(machine, KVService.methods.txn, request);
    if (answer === null) return false;
    const read = answer.responses.at(-1)?.responseRange?.kvs[0];
    if (answer.succeeded) {
      this.writes.record(key.toString(), answer.header?.revision ?? 0);
      this.versions[n] = Math.max(this.versions[n] as number, version + 1);
      this.check(read, other, otherVersion);
    } else this.check(read, n, version + 1);
    return true;
  }

  /** False if the call has failed. */
  async read(machine: Machine, first = this.random.below(KEYS), count = 2): Promise<boolean> {
    const known = this.versions.slice(first, first + count);
    const request = RangeRequest.create({ key: keyOf(first), rangeEnd: keyOf(first + count) });
    const answer = await this.call<RangeResponse>(machine, KVService.methods.range, request);
    if (answer !== null) for (const [at, version] of known.entries()) this.check(answer.kvs[at], first + at, version);
    return answer !== null;
  }

  async compact(machine: Machine): Promise<void> {
    await this.call(
      machine,
      KVService.methods.compact,
      CompactionRequest.create({ revision: this.revision - KEPT_REVISIONS }),
    );
  }

  /** Opens a watch on the machine, from a revision in the past, unless it has one. */
  keepWatching(machine: Machine): void {
    const { peer } = machine;
    if (peer === null || this.watches.get(machine)?.peer === peer) return;
    const watch = { peer: peer as Peer | null, next: this.revision - this.random.below(KEPT_REVISIONS) };
    this.watches.set(machine, watch);
    const end = (): void => {
      watch.peer = null;
    };
    const send = (response: object): boolean => {
      const { events, canceled } = response as WatchResponse;
      for (const { kv, prevKv } of events) this.checkEvent(kv as KeyValue, prevKv, watch.next++);
      if (canceled) end();
      return true;
    };
    const createRequest = WatchCreateRequest.create({
      key: keyOf(0),
      rangeEnd: keyOf(KEYS),
      startRevision: watch.next,
      prevKv: true,
    });
    machine
      .call(async ({ dispatcher }) =>
        dispatcher
          .stream(WatchService.methods.watch, { send, end }, { raw: null, timeoutMs: undefined })
          .onMessage({ createRequest }),
      )
      .catch(end);
  }

  private checkEvent(kv: KeyValue, prevKv: KeyValue | undefined, revision: number): void {
    if (kv.modRevision !== revision) this.wrong(`a watch got revision ${kv.modRevision} in place of ${revision}`);
    this.check(kv, numberOf(kv), 1);
    if (prevKv !== undefined) this.check(prevKv, numberOf(kv), kv.version - 1);
  }

  private check(kv: KeyValue | undefined, n: number, leastVersion: number): void {
    const version = kv !== undefined && numberOf(kv) === n ? kv.version : 0;
    if (version < leastVersion) this.wrong(`key ${n} has version ${version}, and had ${leastVersion} before`);
    else if (kv !== undefined && !contentOf(n, version).equals(kv.value)) this.wrong(`key ${n} has a wrong value`);
    this.versions[n] = Math.max(this.versions[n] as number, version);
  }

  private async call<Answer extends Pick<RangeResponse, 'header'>>(
    machine: Machine,
    method: Parameters<Peer['dispatcher']['unary']>[0],
    request: object,
  ): Promise<Answer | null> {
    try {
      const answer = (await machine.call(async ({ dispatcher }) => dispatcher.unary(method, request, CALL))) as Answer;
      this.answers++;
      this.revision = Math.max(this.revision, answer.header?.revision ?? 0);
      return answer;
    } catch (error) {
      const isExplained = error instanceof RpcError ? error.code !== StatusCode.INTERNAL : error instanceof HungUp;
      if (!isExplained) this.wrong(`${machine.name} fails a call with ${(error as Error).stack}`);
      return null;
    }
  }
}
