// One run of `bootstrap`: it looks at all machines, and then repeats its request until their answers are final.
import type { BootstrapIntent } from '@understudy/data-dir/internal/cluster-dir';
import { sleep } from '@understudy/waiting';
import { LOCAL_ENDPOINT } from '../cluster-dir/connection.js';
import { type AskOptions, type MachineState, machineAsker } from './ask-machine.js';
import { findingLines, type Progress, progressOf } from './progress.js';

const POLL_MS = 200;
/** How long each state must last to end the attempt. A sign may be one probe old, and a cluster may be electing. */
const FINAL_AFTER_MS: Readonly<Partial<Record<Progress['kind'], number>>> = {
  running: 15_000,
  leaderless: 15_000,
  sign: 3000,
};
/** A reason to wait is reported once it has lasted so long. */
const PATIENCE_MS = 5000;

interface AttemptOptions extends AskOptions {
  readonly endpoints: readonly string[];
  readonly intent: BootstrapIntent;
  readonly waitMs: number;
  readonly onWait: (line: string) => void;
}

interface Outcome {
  readonly progress: Progress;
  /** False if no machine got the request. */
  readonly hasAsked: boolean;
}

/** Null if `signal` ends it. */
export async function attemptBootstrap(options: AttemptOptions): Promise<Outcome | null> {
  const done = new AbortController();
  const signal = AbortSignal.any([done.signal, options.signal]);
  const machines = new AskedMachines(options.endpoints, { ...options, signal });
  const deadlineMs = performance.now() + options.waitMs;
  const [kindAge, textAge] = [stopwatch(), stopwatch()];
  let hasAsked = false;
  let reported = '';
  try {
    for (; !signal.aborted; await sleep(POLL_MS / 2, signal)) {
      const progress = progressOf(machines.states, machines.wereEmpty);
      const isComplete = progress.kind === 'running' && (progress.isComplete || !hasAsked);
      if (isComplete || performance.now() >= deadlineMs) return { progress, hasAsked };
      if (machines.unheard.size > 0) continue;
      const finalAfterMs = FINAL_AFTER_MS[progress.kind];
      if (kindAge(progress.kind) >= (finalAfterMs ?? Number.POSITIVE_INFINITY)) return { progress, hasAsked };

      const mayAsk = progress.kind === 'empty' || progress.kind === 'sign';
      machines.intent = mayAsk ? options.intent : 'look';
      hasAsked ||= mayAsk && machines.wereEmpty.size > 0;

      const lines = finalAfterMs === undefined && 'findings' in progress ? findingLines(progress.findings) : [];
      if (textAge(lines.join()) < PATIENCE_MS || lines.join() === reported) continue;
      reported = lines.join();
      for (const line of lines) options.onWait(line);
    }
    return null;
  } finally {
    done.abort();
  }
}

/** The latest answer of each machine. Each has its own loop, so that an unreachable one lets no other request lapse. */
class AskedMachines {
  intent: BootstrapIntent = 'look';
  readonly states = new Map<string, MachineState>();
  readonly wereEmpty = new Set<string>();
  /** Those whose first question has not ended. */
  readonly unheard: Set<string>;

  constructor(endpoints: readonly string[], options: AskOptions) {
    this.unheard = new Set([...endpoints, LOCAL_ENDPOINT]);
    for (const endpoint of this.unheard) void this.#keepAsking(endpoint, endpoints.includes(endpoint), options);
  }

  /** An unlisted local server counts only if it has a cluster: the listed machines may have been replaced. */
  async #keepAsking(endpoint: string, isListed: boolean, options: AskOptions): Promise<void> {
    const ask = machineAsker(endpoint, options);
    for (; !options.signal.aborted; await sleep(POLL_MS, options.signal)) {
      const answer = await ask(isListed ? this.intent : 'look');
      if (isListed || answer.state === 'ready' || answer.state === 'in-cluster') this.states.set(endpoint, answer);
      else this.states.delete(endpoint);
      if (answer.state === 'empty') this.wereEmpty.add(endpoint);
      this.unheard.delete(endpoint);
    }
  }
}

/** The returned function tells for how long it has been called with the same value. */
function stopwatch(): (value: string) => number {
  let last = { value: '', sinceMs: performance.now() };
  return (value) => {
    if (value !== last.value) last = { value, sinceMs: performance.now() };
    return performance.now() - last.sinceMs;
  };
}
