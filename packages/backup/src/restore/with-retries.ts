import { setTimeout } from 'node:timers/promises';
import { hasCode } from '../backup-error.js';

const PAUSES_MS = [100, 1000];

/** Reads again if the store was unavailable: the S3 library does not repeat a download that breaks off. */
export async function withRetries<T>(read: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  for (const pauseMs of PAUSES_MS) {
    try {
      return await read();
    } catch (error) {
      if (!hasCode(error, 'unavailable')) throw error;
    }
    await setTimeout(pauseMs, undefined, { signal });
  }
  return read();
}
