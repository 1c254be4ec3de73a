import { hashSync } from 'bcryptjs';
import { expect, test } from 'vitest';
import { PasswordHash } from '../../src/auth/password-hash.js';

test('a bcrypt hash accepts its password and no other, also from many callers at once', async () => {
  const passwords = new PasswordHash();
  const hash = hashSync('grün', 4);
  const given = ['grun', 'grün', '', 'grün ', 'grün'];
  const right = await Promise.all(given.map((password) => passwords.matches(password, hash)));
  expect(right).toEqual([false, true, false, false, true]);
});

test('the event loop is idle while a bcrypt hash is verified', async () => {
  const passwords = new PasswordHash();
  // Starts the thread.
  await passwords.matches('p', hashSync('p', 4));
  const before = performance.eventLoopUtilization();
  expect(await passwords.matches('p', `$2a$10$${'a'.repeat(53)}`)).toBe(false);
  expect(performance.eventLoopUtilization(before).utilization).toBeLessThan(0.5);
});

test.each(['', '$2a$10$short', `$2a$31$${'a'.repeat(53)}`])('the hash "%s" accepts no password', async (hash) => {
  expect(await new PasswordHash().matches('', hash)).toBe(false);
});
