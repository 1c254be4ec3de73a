import { describe, expect, it } from 'vitest';
import {
  formatTriggers,
  type PolicySettings,
  parseDuration,
  parsePolicySettings,
  parseTriggers,
  resolvePolicy,
} from '../src/index.js';
import { policy } from './views.js';

describe('the text of a policy', () => {
  it('may have on and off for a flag, and zone for spreadBy', () => {
    expect(parsePolicySettings(['paused=off', 'warmReserve=on', 'spreadBy=zone'])).toEqual({
      ok: true,
      settings: { paused: false, warmReserve: true, spreadBy: 'zone' },
    });
  });

  it.each([
    [['maxLearners=4x'], 'maxLearners', "maxLearners must be a whole number, not '4x'"],
    [['paused=on', 'paused=off'], 'paused', 'paused is given twice'],
    [['x=1'], 'x', expect.stringContaining("there is no policy setting 'x'")],
  ])('is refused for %j', (words, field, text) => {
    expect(parsePolicySettings(words)).toEqual({ ok: false, field, text });
  });

  it.each(['none', 'size', 'join,failover'])('prints the triggers %s as they were written', (text) => {
    const triggers = parseTriggers(text);
    expect(triggers && formatTriggers(triggers)).toBe(text);
  });

  it.each([
    ['.25s', 250],
    ['+1s', 1_000],
    ['1+s', undefined],
    ['1m+1s', undefined],
  ])('reads the duration %s as %s', (text, expectedMs) => {
    expect(parseDuration(text)).toBe(expectedMs);
  });
});

describe('a policy', () => {
  it.each<PolicySettings>([
    { removeDelayMs: 60_000, failoverAfterMs: 60_000 },
    { removeDelayMs: 60_000, standbySyncIntervalMs: 20_000 },
  ])('accepts a value exactly at the limit imposed by another setting: %j', (given) => {
    expect(resolvePolicy(given)).toMatchObject({ ok: true, policy: given });
  });

  it.each([
    [0, '0s'],
    [-5, '-5 ms'],
  ])('refuses a duration of %i and shows it as %s', (failoverAfterMs, shown) => {
    expect(resolvePolicy({ failoverAfterMs })).toEqual({
      ok: false,
      field: 'failoverAfterMs',
      text: `failoverAfter must be from 100ms to 1h, in whole milliseconds, not ${shown}`,
    });
  });

  it('has no activeSizeBy unless the automation set the size', () => {
    expect(Object.keys(policy({ activeSize: 3 }))).not.toContain('activeSizeBy');
  });
});
