import { StatusCode } from '@understudy/protocol';
import { expect } from 'vitest';
import { type Json, LOST } from '../../ways/protocols.js';

export const revisionOf = (answer: Json): number => Number((answer['header'] as Json)['revision']);
export const eventsOf = (answers: readonly Json[]): Json[] => answers.flatMap(({ events = [] }) => events as Json[]);

/** Throws if the call fails. A server answers UNAVAILABLE if another has stalled for seconds, so that counts as a timeout. */
export async function succeeded(what: string, call: Promise<Json>): Promise<Json> {
  const answer = await call;
  const { code, error, canceled } = answer;
  if (code === StatusCode.UNAVAILABLE && error !== LOST.text) {
    throw Object.assign(new Error(`${what}: ${error}`), { name: 'TimeoutError' });
  }
  expect(error ?? canceled, what).toBeUndefined();
  return answer;
}
