// The value of --wait.
import { parseLongDuration } from '@understudy/membership';
import { badArgs } from './exit-code.js';

const MAX_WAIT_MS = 86_400_000;

export function waitFlagMs(wait: string): number {
  const waitMs = Math.ceil(parseLongDuration(wait) ?? 0);
  if (waitMs >= 1 && waitMs <= MAX_WAIT_MS) return waitMs;
  throw badArgs(`--wait: ${JSON.stringify(wait)} is not a duration from 1ms to 24h; write 30s or 5m`);
}
