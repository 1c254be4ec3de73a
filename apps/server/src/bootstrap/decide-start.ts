/** Runs `decide` for an empty directory: at its start, and while it waits to bootstrap. */
import { setTimeout } from 'node:timers/promises';
import type { Decision, DiskState } from '@understudy/cluster/internal/bootstrap';
import type { Dial } from '@understudy/cluster/internal/peers';
import { formatId, randomId } from '@understudy/cluster/internal/tables';
import type { Disk } from '@understudy/store';
import type { Config } from '../config/config.js';
import type { Logger } from '../telemetry/logger.js';
import { decide } from './decide.js';
import type { DecisionOptions } from './decision.js';
import { createProbe, type Probe, type ProbeDeps } from './probe.js';
import { markWiped, WipedError } from './wiped-mark.js';

const RETRY_MS = 1000;

export interface StartDeps extends Pick<ProbeDeps, 'firstStart' | 'statefulSet'> {
  readonly disk: Disk;
  readonly dial: Dial;
  readonly logger: Logger;
}

export interface RetryDeps {
  /** Called before each pause, with the reason. */
  readonly onWait: (text: string) => void;
  readonly pause: () => Promise<void>;
}

/** For a directory without a log. Throws the errors of the disk. */
export async function decideStart(
  { disk, dial, logger, firstStart }: StartDeps,
  config: Config,
  state: DiskState,
): Promise<Decision> {
  const retry: RetryDeps = { onWait: (text) => logger.info(text), pause: () => setTimeout(RETRY_MS) };
  const probe = createProbe({ dial, statefulSet: null, firstStart }, state, config);
  return markIfWiped(await askUntilDecided(retry, probe, state, config), config, disk);
}

/** For a machine that waits to bootstrap. The returned function probes once, and throws the errors of the disk. */
export function waitingDecider(deps: StartDeps, config: Config, state: DiskState): () => Promise<Decision> {
  const options = withNonce(config);
  const probe = createProbe(deps, state, options);
  return async () => markIfWiped(decide(state, await probe(), options), config, deps.disk);
}

async function markIfWiped(decision: Decision, config: Config, disk: Disk): Promise<Decision> {
  if (decision.kind === 'refuse' && decision.error instanceof WipedError)
    await markWiped(config.dataDir, decision.error.seat, disk);
  return decision;
}

export async function askUntilDecided(
  deps: RetryDeps,
  probe: Probe,
  disk: DiskState,
  config: Config,
): Promise<Exclude<Decision, { kind: 'ask' }>> {
  const options = withNonce(config);
  let decision = decide(disk, null, options);
  let answered = 0;
  for (let total = 1; decision.kind === 'ask'; total += 1) {
    if (decision.reason !== null) {
      deps.onWait(decision.reason);
      await deps.pause();
    }
    const answers = await probe();
    if (answers.reports.length > 0) answered += 1;
    decision = decide(disk, { ...answers, attempts: { total, answered } }, options);
  }
  return decision;
}

export function withNonce(config: Config): DecisionOptions {
  return { ...config, nonce: formatId(randomId()) };
}
