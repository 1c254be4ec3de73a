// Settings of the policy as arguments: `failoverAfter=2s`.
import type { PolicyWords } from '@understudy/client';
import type { PolicyField } from '@understudy/protocol';
import { badArgs } from './exit-code.js';

export function settingArgument(word: string): PolicyField {
  const cut = word.indexOf('=');
  if (cut < 1) throw badArgs(`${JSON.stringify(word)} is not of the form name=value`);
  return { name: word.slice(0, cut), value: word.slice(cut + 1) };
}

export function policyWords(words: readonly string[]): PolicyWords {
  return Object.fromEntries(words.map(settingArgument).map(({ name, value }) => [name, value]));
}
