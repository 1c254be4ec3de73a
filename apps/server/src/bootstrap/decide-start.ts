/** Runs `decide` at a start: probes as often as it asks for. */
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

export interface StartDeps extends Pick<ProbeDeps, 'guard'> {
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
  { disk, dial, logger, guard }: StartDeps,
  config: Config,
  state: DiskState,
): Promise<Decision> {
  const retry: RetryDeps = { onWait: (text) => logger.info(text), pause: () => setTimeout(RETRY_MS) };
  const probe = createProbe({ dial, statefulSet: null, guard }, state, config);
  const decision = await askUntilDecided(retry, probe, state, config);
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
