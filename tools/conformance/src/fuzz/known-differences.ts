/**
 * What may differ between this server and etcd, each with its reason and the versions of etcd that it concerns. A comparison
 * leaves out nothing else.
 */
import type { JsonObject } from '@understudy/protocol';
import type { Answer } from './caller.js';
import type { Json } from './operations.js';

/** A call with both answers. */
export interface Exchange {
  readonly path: string;
  readonly request: Json;
  readonly ours: Answer;
  readonly theirs: Answer;
}

interface Known {
  readonly reason: string;
  /** Minor versions of etcd 3; any if absent. */
  readonly since?: number;
  readonly before?: number;
}

/** Fields that are chance, by their path in an answer. */
export const FIELDS_BY_CHANCE: readonly (Known & { readonly path: RegExp })[] = [
  { path: /\.header\.cluster_id$/, reason: 'each cluster has its own id' },
  { path: /\.header\.member_id$/, reason: 'each member has its own id' },
  { path: /^response\.hash$/, reason: 'the hash of keys is made in another way' },
  { path: /\.header\.raft_term$/, reason: 'how often an election was needed at the start is chance' },
];

/** `without` returns the exchange as it would be without the difference. */
const IN_ANSWERS: readonly (Known & { readonly without: (exchange: Exchange) => Exchange })[] = [
  {
    since: 7,
    reason: 'a range of keys alone has their leases here, and has none in etcd 3.7',
    without: (exchange) => ({
      ...exchange,
      ours: withoutLeases(exchange.request, exchange.ours),
      theirs: withoutLeases(exchange.request, exchange.theirs),
    }),
  },
  {
    since: 7,
    reason:
      'a streamed range with a sort target and no order has each key once; etcd sorts each part, and repeats keys',
    without: equalIf(({ path, request }) => path.endsWith('/RangeStream') && request['sort_target'] === 'MOD'),
  },
  {
    reason: 'the hash of a negative revision is that of the current one, as with a range; etcd hashes no key',
    without: equalIf(({ path, request }) => path.endsWith('/HashKV') && Number(request['revision']) < 0),
  },
  {
    reason: 'a lock or a campaign with an unknown lease has the code NOT_FOUND, as a put has; etcd has UNKNOWN',
    without: (exchange) => {
      const { path, theirs } = exchange;
      const isConcerned = /\/(Lock|Campaign)$/.test(path) && !theirs.ok && theirs.text.endsWith('lease not found');
      return isConcerned ? { ...exchange, theirs: { ...theirs, code: 'NOT_FOUND' } } : exchange;
    },
  },
  {
    reason: 'an alarm for a member id of 2^53 or more is kept under the id 2^53 - 1; no member has such an id',
    without: (exchange) => ({ ...exchange, theirs: withCappedAlarmIds(exchange.theirs) }),
  },
  {
    before: 5,
    reason: 'a transaction with several faults is refused for the first; etcd 3.4 looks for those of puts first',
    without: (exchange) => {
      const { path, ours, theirs } = exchange;
      const both =
        path === '/etcdserverpb.KV/Txn' && [ours, theirs].every((answer) => !answer.ok && isFault(answer.text));
      return both ? { ...exchange, ours: theirs } : exchange;
    },
  },
];

/** Watches that are not made. `compacted` is the compacted revision, 0 if there is none. */
const IN_WATCHES: readonly (Known & { readonly is: (create: Json, compacted: number) => boolean })[] = [
  {
    before: 5,
    reason: 'a watch from the compacted revision on gets the deletions in it; etcd 3.4 loses them',
    is: beginsAtCompacted,
  },
  {
    reason: 'a watch with prev_kv ends as compacted if a previous version is; etcd sends the event without it',
    is: (create, compacted) => create['prev_kv'] === true && beginsAtCompacted(create, compacted),
  },
  {
    before: 5,
    reason: 'a watch from a negative revision is refused, as in etcd 3.7; etcd 3.4 accepts it',
    is: (create) => Number(create['start_revision']) < 0,
  },
];

function beginsAtCompacted(create: Json, compacted: number): boolean {
  return compacted > 0 && create['start_revision'] === String(compacted);
}

export function watchDiffers(create: Json, compacted: number, minor: number): boolean {
  return IN_WATCHES.some((known) => concerns(known, minor) && known.is(create, compacted));
}

function concerns({ since = 0, before = Number.POSITIVE_INFINITY }: Known, minor: number): boolean {
  return minor >= since && minor < before;
}

/** All that concerns this version, in words. */
export function reasonsFor(minor: number): string[] {
  const all: readonly Known[] = [...FIELDS_BY_CHANCE, ...IN_ANSWERS, ...IN_WATCHES];
  return all.filter((known) => concerns(known, minor)).map(({ reason }) => reason);
}

export function withoutKnown(exchange: Exchange, minor: number): Exchange {
  return IN_ANSWERS.filter((known) => concerns(known, minor)).reduce((left, { without }) => without(left), exchange);
}

/** For requests whose answers have nothing in common. They must still not fail. */
function equalIf(isConcerned: (exchange: Exchange) => boolean): (exchange: Exchange) => Exchange {
  return (exchange) => (exchange.ours.ok && isConcerned(exchange) ? { ...exchange, theirs: exchange.ours } : exchange);
}

const FAULTS = ['lease not found', 'key not found', 'has been compacted', 'is a future revision'];

function isFault(text: string): boolean {
  return FAULTS.some((fault) => text.includes(fault));
}

function withCappedAlarmIds(answer: Answer): Answer {
  if (!answer.ok || answer.response['alarms'] === undefined) return answer;
  const maxId = Number.MAX_SAFE_INTEGER;
  const alarms = (answer.response['alarms'] as JsonObject[]).map((alarm) =>
    Number(alarm['memberID']) > maxId ? { ...alarm, memberID: String(maxId) } : alarm,
  );
  return { ok: true, response: { ...answer.response, alarms } };
}

function withoutLeases(request: Json, answer: Answer): Answer {
  return answer.ok ? { ok: true, response: ofRequest(request, answer.response) } : answer;
}

/** `request` is a range, a transaction, or anything else, which is left as it is. */
function ofRequest(request: Json, response: JsonObject): JsonObject {
  if (request['keys_only'] === true && request['sort_target'] !== 'VALUE') {
    const kvs = (response['kvs'] as JsonObject[] | undefined)?.map(({ lease: _lease, ...kv }) => kv as JsonObject);
    return kvs === undefined ? response : { ...response, kvs };
  }
  const branch = request[response['succeeded'] === true ? 'success' : 'failure'] as readonly Json[] | undefined;
  const responses = response['responses'] as JsonObject[] | undefined;
  if (branch === undefined || responses === undefined) return response;
  return { ...response, responses: responses.map((answer, at) => ofOperation(branch[at] ?? {}, answer)) };
}

/** Each operation is in a field of its kind, as is its response. */
function ofOperation(operation: Json, answer: JsonObject): JsonObject {
  const kind = operation['request_txn'] === undefined ? 'range' : 'txn';
  const [request, response] = [operation[`request_${kind}`], answer[`response_${kind}`]];
  if (request === undefined || response === undefined) return answer;
  return { [`response_${kind}`]: ofRequest(request as Json, response as JsonObject) };
}
