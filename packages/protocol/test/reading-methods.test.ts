import { expect, it } from 'vitest';
import { isReadOnlyCall, MigrationService, StandbyService } from '../src/index.js';

const { status, keys, hash, step } = MigrationService.methods;

it.each([StandbyService.methods.locate, status, keys, hash])(
  '$path, which is listed by its path, changes nothing',
  (method) => {
    expect(isReadOnlyCall(method, {})).toBe(true);
  },
);

it('a step of a migration may change something', () => {
  expect(isReadOnlyCall(step, {})).toBe(false);
});
