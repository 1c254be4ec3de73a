/** A lock that a copy asks for again and again, and keeps for as long as it can. */
import { once } from 'node:events';
import { atMost, linkSignals, sleep } from '@understudy/waiting';
import type { ClusterError } from '../contracts/cluster-error.js';
import { type Context, endedBy, GRACE_MS, keyOf, RETRY_MS, stopped } from './context.js';
import type { Hold, LockOptions, Locks } from './locks.js';

export type LeadOptions = Pick<LockOptions, 'ttlSeconds'>;

export interface Leader {
  /** Whether this copy leads now. It looks at the clock. */
  readonly leading: boolean;
  /** Aborts the callback's signal, waits up to 5 s for its end, and lets the other copies lead. */
  stop(): Promise<void>;
}

/** After a callback has thrown, so that another copy gets its turn, and a lone one does not spin. */
const AFTER_ERROR_MS = 1000;

export function lead(
  context: Context,
  locks: Locks,
  name: string,
  work: (hold: Hold) => unknown,
  { ttlSeconds }: LeadOptions,
): Leader {
  const what = `the leadership of ${JSON.stringify(name)}`;
  const stop = linkSignals(context.leaving);
  let current: Hold | undefined;
  /** Ends the present term, although its callback still runs. */
  let abandon = (): void => undefined;

  /** Resolves with false if the callback has failed. */
  const term = async (hold: Hold): Promise<boolean> => {
    current = hold;
    try {
      await work(hold);
      // A callback that only starts something still leads.
      if (!hold.signal.aborted) await once(hold.signal, 'abort');
      return true;
    } catch (err) {
      if (endedBy(hold.signal, err)) return true;
      context.logger.error({ err, name }, 'the callback of a leader has thrown; this copy steps down');
      return false;
    }
  };

  const termUnlessAbandoned = (hold: Hold): Promise<boolean> =>
    new Promise((resolve) => {
      abandon = () => resolve(true);
      void term(hold).then(resolve);
    });

  const campaign = async (): Promise<void> => {
    const { signal } = stop;
    while (!signal.aborted) {
      // A leadership that ends with an error gets an aborted signal too: the callback may have started something.
      const turn = linkSignals(signal);
      const endTerm = (): void => turn.abort(stopped(what));
      try {
        const serve = (hold: Hold): Promise<boolean> => termUnlessAbandoned(hold).finally(endTerm);
        const options = { kind: 'leadership', ttlSeconds, ends: turn.signal } as const;
        const ok = await locks.run(keyOf('leaders', name), what, serve, options);
        if (!ok) await sleep(AFTER_ERROR_MS, signal);
      } catch (error) {
        if (!signal.aborted) context.logger.warn({}, (error as ClusterError).message);
        await sleep(RETRY_MS, signal);
      }
      turn.unlink();
    }
    stop.unlink();
  };

  const running = context.track(campaign());
  return {
    get leading() {
      return current?.held() === true;
    },
    async stop() {
      stop.abort(stopped(what));
      await atMost(GRACE_MS, running);
      abandon();
      await running;
    },
  };
}
