import { describe, expect, it } from 'vitest';
import { answerForSecret, askForSecret } from '../src/peers/secret-comparison.js';

describe('comparing secrets', () => {
  const secrets = (letters: string) => [...letters].map((letter) => Buffer.from(letter));

  it.each([
    ['', '', false],
    ['ab', 'cb', false],
    ['a', 'b', true],
    ['a', '', true],
    ['', 'a', true],
  ])('"%s" with "%s" finds a mismatch: %s', (own, other, expected) => {
    const question = askForSecret(secrets(own));
    expect(question.isMismatch(answerForSecret(secrets(other), question.header))).toBe(expected);
  });

  it('accepts neither an earlier answer nor its own proof', () => {
    const question = askForSecret(secrets('a'));
    expect(question.isMismatch(answerForSecret(secrets('a'), askForSecret(secrets('a')).header))).toBe(true);
    expect(question.isMismatch(question.header.split('.')[1])).toBe(true);
  });
});
