// Loads a value for a component. An answer to an earlier question is never shown as that of a later one.
import { useEffect, useMemo, useState } from 'preact/hooks';

export interface Load<T> {
  /** The last value that was loaded for these inputs. */
  readonly value: T | undefined;
  readonly error: unknown;
  readonly loading: boolean;
  readonly reload: () => void;
}

interface Result<T> {
  readonly question: object;
  readonly round: number;
  readonly value?: T;
  readonly error?: unknown;
}

/** Loads whenever `inputs` change, and `everyMs` after each answer. */
export function useLoad<T>(
  load: (signal: AbortSignal) => Promise<T>,
  inputs: readonly unknown[],
  everyMs?: number,
): Load<T> {
  const question = useMemo(() => ({}), inputs);
  const [round, setRound] = useState(0);
  const [result, setResult] = useState<Result<T>>();
  const reload = (): void => setRound((last) => last + 1);
  useEffect(() => {
    const abort = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const settle = (outcome: { value: T } | { error: unknown }): void => {
      if (abort.signal.aborted) return;
      setResult({ question, round, ...outcome });
      if (everyMs !== undefined) timer = setTimeout(reload, everyMs);
    };
    Promise.resolve(abort.signal)
      .then(load)
      .then(
        (value) => settle({ value }),
        (error: unknown) => settle({ error }),
      );
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [question, round]);
  const current = result?.question === question ? result : undefined;
  return { value: current?.value, error: current?.error, loading: current?.round !== round, reload };
}
