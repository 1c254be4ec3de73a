import { expect, it } from 'vitest';
import { serverLogger } from '../src/member/server-logger.js';

it.each([
  [{ code: 'last-voter' }, ['warn']],
  [{ code: 'not-registered' }, ['info']],
  [{ httpStatus: 503 }, ['info']],
  [{ refusal: 'removed' }, ['info']],
  [{ outcome: 'dropped' }, ['info']],
  [{ outcome: 'failed' }, ['warn']],
  [{ refusal: 'wrong-cluster' }, ['warn']],
  [{ code: 'unusable-peer-url' }, ['warn']],
  [{ code: 'unusable-client-url' }, []],
])('a warning with %j is logged as %j, whatever its text', (fields, expected) => {
  const levels: string[] = [];
  const at = (level: string) => () => void levels.push(level);
  serverLogger({ info: at('info'), warn: at('warn'), error: at('error') }).warn(fields, 'any text');
  expect(levels).toEqual(expected);
});

it.each([
  ['other-cluster', 'peers'],
  ['no-leader-found', 'peers'],
  ['unusable-peer-url', 'host'],
])('the advice for %s names the option %s', (code, option) => {
  const texts: string[] = [];
  const keep = (_: object, text: string) => void texts.push(text);
  serverLogger({ info: keep, warn: keep, error: keep }).error({ code }, 'use --join');
  expect(texts).toEqual([expect.stringContaining(option)]);
});

it('the reason why a first start waits is a warning', () => {
  const warnings: string[] = [];
  const logger = { info() {}, warn: (_: object, text: string) => void warnings.push(text), error() {} };
  serverLogger(logger).info({ code: 'waiting-to-bootstrap' }, 'waiting: for b');
  expect(warnings).toEqual(['waiting: for b']);
});
