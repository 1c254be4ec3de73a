/** The latest changes of some keys. It stops if they change too fast, so that an open page is no load for the cluster. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { client } from '../session/session.js';
import type { Load } from '../ui/use-load.js';
import { escapeBytes } from './byte-escapes.js';
import { rangeOf, type Span } from './spans.js';

const KEPT = 20;
const PACE_MS = 500;
const MAX_EVENTS_PER_PACE = 200;
const MAX_BYTES_PER_PACE = 4 * 1024 * 1024;

export interface Change {
  readonly type: 'put' | 'delete';
  readonly key: string;
  readonly revision: number;
}

export interface Changes {
  /** The newest first. A new list after each change, and when the watch begins. */
  readonly latest: readonly Change[];
  /** Why it has stopped. */
  readonly stopped: string | null;
  resume(): void;
}

/** `spans` must stay the same object for as long as it means the same keys. */
export function useChanges(spans: readonly Span[]): Changes {
  const [state, setState] = useState<Omit<Changes, 'resume'>>({ latest: [], stopped: null });
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    const ended = new AbortController();
    let latest: Change[] = [];
    // Without a span no watch begins, but what was read with earlier permissions is outdated too.
    let [events, bytes] = [spans.length === 0 ? 1 : 0, 0];
    const stop = (stopped: string): void => {
      if (ended.signal.aborted) return;
      ended.abort();
      setState({ latest, stopped });
    };
    const follow = async (span: Span): Promise<void> => {
      const watcher = client().watch(rangeOf(span), { signal: ended.signal });
      await watcher.started;
      // What was read before the watch began may be outdated.
      events += 1;
      for await (const { type, kv } of watcher) {
        latest = [{ type, key: escapeBytes(kv.key), revision: kv.modRevision }, ...latest.slice(0, KEPT - 1)];
        events += 1;
        bytes += kv.value.length;
        if (events > MAX_EVENTS_PER_PACE || bytes > MAX_BYTES_PER_PACE) return stop('there are too many to follow');
      }
    };
    for (const span of spans) follow(span).catch((error: Error) => stop(error.message));
    const timer = setInterval(() => {
      if (events > 0 && !ended.signal.aborted) setState({ latest: [...latest], stopped: null });
      [events, bytes] = [0, 0];
    }, PACE_MS);
    return () => {
      ended.abort();
      clearInterval(timer);
    };
  }, [spans, attempt]);
  return { ...state, resume: () => setAttempt(attempt + 1) };
}

/** Loads again after a change. A load that is under way ends first, so a slow one is not begun again for ever. */
export function useReloadAfter({ latest }: Changes, { loading, reload }: Load<unknown>): void {
  const loaded = useRef(latest);
  useEffect(() => {
    if (loading || loaded.current === latest) return;
    loaded.current = latest;
    reload();
  }, [latest, loading]);
}
