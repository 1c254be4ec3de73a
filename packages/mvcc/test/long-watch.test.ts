import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LongChange, type Mvcc, type Watch } from '../src/index.js';
import {
  bytes,
  deleteOf,
  drain,
  flush,
  fresh,
  ok,
  opDelete,
  opPut,
  opRange,
  putOf,
  Recorder,
  watchOf,
} from './harness.js';

const KEYS = 4500;
const keyOf = (i: number): string => `k/${String(i).padStart(4, '0')}`;

interface Watching {
  readonly watch: Watch;
  readonly recorder: Recorder;
  readonly from: number;
  readonly key: string;
  readonly rangeEnd: string;
  cancelled: boolean;
}

/** What happens between two steps of a change, or between two changes. */
const happening = fc.oneof(
  fc.record({ what: fc.constant('watch'), spot: fc.nat(KEYS), past: fc.nat(3) }),
  fc.record({ what: fc.constantFrom('refuse', 'resume', 'cancel', 'work', 'flush'), spot: fc.nat(20) }),
);
const change = fc.constantFrom('delete', 'transaction', 'read', 'put', 'revoke');

test('every watch gets all its events once and in order, whatever happens between the steps of changes', async () => {
  const between = fc.array(happening, { minLength: 10, maxLength: 20 });
  const story = fc.array(fc.record({ change, between }), { minLength: 2, maxLength: 5 });
  await fc.assert(
    fc.property(story, async (chapters) => {
      const { mvcc, store } = await fresh();
      const watching = [begin(mvcc, 1, 0)];
      const happen = async (one: typeof happening extends fc.Arbitrary<infer T> ? T : never, whole: boolean) => {
        const chosen = watching[one.spot % Math.max(1, watching.length)];
        if ('past' in one) watching.push(begin(mvcc, one.spot, one.past));
        else if (one.what === 'refuse' && chosen) chosen.recorder.accepting = false;
        else if (one.what === 'resume' && chosen) resume(chosen);
        else if (one.what === 'cancel' && chosen) cancel(chosen);
        else if (one.what === 'work') mvcc.step();
        else if (whole) await flush(mvcc, store);
      };
      for (const { change, between } of chapters) {
        const begun = start(mvcc, change);
        const rest = [...between];
        if (begun instanceof LongChange) {
          while (begun.step() === null) {
            const next = rest.shift();
            if (next !== undefined) await happen(next, false);
          }
        }
        for (const next of rest) await happen(next, true);
        mvcc.endApply();
      }
      for (const one of watching) resume(one);
      drain(mvcc);
      const history = new Recorder();
      ok(mvcc.watch(watchOf('\0', '\0', { startRevision: 1 }), history));
      drain(mvcc);
      for (const one of watching) expect(one.recorder.received).toEqual(expectedOf(one, history));
    }),
    { numRuns: 8 },
  );
});

/** Long, if it is no single put. */
function start(mvcc: Mvcc, change: string): unknown {
  if (change === 'put') return mvcc.put(putOf(keyOf(5), 'new'));
  if (mvcc.lease(7n) === undefined) ok(mvcc.leaseGrant(7n, 600));
  if (mvcc.stats().keys < KEYS) for (let i = 0; i < KEYS; i++) mvcc.put(putOf(keyOf(i), '', { lease: 7n }));
  if (change === 'delete') return mvcc.startDeleteRange(deleteOf('k', 'l'));
  if (change === 'revoke') return mvcc.startLeaseRevoke(7n);
  const success = change === 'read' ? [opRange('k', 'l')] : [opPut('a'), opDelete('k', 'l'), opPut(keyOf(9))];
  return mvcc.startTxn({ compare: [], success, failure: [] });
}

function begin(mvcc: Mvcc, spot: number, past: number): Watching {
  const recorder = new Recorder();
  const [key, rangeEnd] = spot % 3 === 0 ? [keyOf(spot), ''] : [keyOf(spot), 'l'];
  const from = past === 0 ? mvcc.revision + 1 : Math.max(1, mvcc.revision + 2 - past);
  const { watch } = ok(mvcc.watch(watchOf(key, rangeEnd, { startRevision: from }), recorder));
  return { watch, recorder, from, key, rangeEnd, cancelled: false };
}

function resume({ watch, recorder }: Watching): void {
  recorder.accepting = true;
  watch.resume();
}

function cancel(one: Watching): void {
  one.watch.cancel();
  one.cancelled = true;
}

/** All matching events; of a cancelled watch, those that it had got. */
function expectedOf({ recorder, from, key, rangeEnd, cancelled }: Watching, history: Recorder): string[] {
  const expected = new Recorder();
  const events = history.all.filter(({ kv }) => {
    const isMatch = rangeEnd === '' ? Buffer.compare(kv.key, bytes(key)) === 0 : isWithin(kv.key, key, rangeEnd);
    return kv.modRevision >= from && isMatch;
  });
  expected.batches.push({ revision: 0, events });
  return cancelled ? expected.received.slice(0, recorder.received.length) : expected.received;
}

function isWithin(key: Uint8Array, from: string, to: string): boolean {
  return Buffer.compare(key, bytes(from)) >= 0 && Buffer.compare(key, bytes(to)) < 0;
}
