import { expect, it } from 'vitest';
import { libraryLogger } from '../src/runtime/logger.js';
import { spyLogger } from './fixtures.js';

it("a library's warning has the text of its error, and only a failure has the stack", () => {
  const logger = spyLogger();
  const error = new Error('broken');
  for (const level of ['warn', 'error'] as const) libraryLogger(logger)[level]('no luck', { error, peer: 7 });
  expect(logger.warn.mock.calls).toEqual([[{ error: 'broken', peer: '0000000000000007' }, 'no luck']]);
  expect(logger.error.mock.calls).toEqual([[{ err: error, peer: '0000000000000007' }, 'no luck']]);
});
