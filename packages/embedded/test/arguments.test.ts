import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type JoinOptions, resolveOptions } from '../src/contracts/join-options.js';
import { encode } from '../src/coordination/json.js';
import { Schedule } from '../src/coordination/schedule.js';
import { type Apps, generationsFor } from '../src/member/generations.js';

const secret = 'sixteen characters';

describe('the options of join', () => {
  it.each([
    ['dns:app.internal', {}, 7380, [{ host: 'app.internal', port: 7380 }]],
    ['dns:App:7000', {}, 7000, [{ host: 'app', port: 7000 }]],
    [
      ['[::1]:7001', 'b:7002'],
      { port: 7002 },
      7002,
      [
        { host: '[::1]', port: 7001 },
        { host: 'b', port: 7002 },
      ],
    ],
    [
      'a, dns:7000',
      {},
      7000,
      [
        { host: 'a', port: 7000 },
        { host: 'dns', port: 7000 },
      ],
    ],
    ['alone', {}, 7380, []],
  ])('take the peers %j', (given, more, port, peers) => {
    expect(resolveOptions({ peers: given, secret, dir: 'data', expectedCopies: 3, ...more }).member).toMatchObject({
      port,
      peers,
    });
  });

  it.each([
    [undefined, 'peers is undefined'],
    [{ peers: '' }, "peers is ''"],
    [{ peers: [] }, 'peers is []'],
    [{ peers: 'dns:' }, "an entry of peers is 'dns:'"],
    [{ peers: ['http://a:1'] }, 'an entry of peers'],
    [{ peers: ['a:70000'] }, 'an entry of peers'],
    [{ peers: 'a' }, 'secret is missing'],
    [{ peers: 'a', secret: 'hunter2' }, /^secret has 7 characters(?!.*hunter2)/],
    [{ peers: 'a:1,a:2', secret }, 'which one is this copy?'],
    [{ peers: 'a', secret, port: '7000' }, "port is '7000'"],
    [{ peers: 'a', secret, host: '0.0.0.0' }, "host is '0.0.0.0'"],
    [{ peers: 'alone', dir: '' }, "dir is ''"],
    [{ peers: 'alone', clientUrl: 'http://127.0.0.1' }, 'http://HOST:PORT'],
    [{ peers: 'alone', logger: {} }, 'logger is {}'],
    [{ peers: 'alone', dataDir: 'x' }, "join has no option 'dataDir'"],
  ])('refuse %j', (options, text) => {
    expect(() => resolveOptions(options as JoinOptions)).toThrow(text);
  });
});

describe('a value', () => {
  it('may be any JSON, and have fields that are undefined', () => {
    expect(encode('v', { a: [1, null, 'x'], b: undefined, c: Object.create(null) })).toBe('{"a":[1,null,"x"],"c":{}}');
  });

  const loop: Record<string, unknown> = {};
  loop['loop'] = loop;
  it.each([
    ['v is undefined', undefined],
    ['v is NaN', Number.NaN],
    ['v is Promise', Promise.resolve()],
    ['"at" in v is 1970', { at: new Date(0) }],
    ['"0" in v is undefined', [undefined]],
    ['"id" in v is 1n', { id: 1n }],
    ['"all" in v is Set', { all: new Set() }],
    ['circular', loop],
    ['it has 2000002 bytes', 'x'.repeat(2e6)],
  ])('is refused if JSON would change it: %s', (text, value) => {
    expect(() => encode('v', value)).toThrow(text);
  });
});

describe('a schedule', () => {
  it.each([
    ['* * * * * *', 'UTC', '2020-01-01T00:00:00Z', '2026-05-05T10:11:12.999Z', '2026-05-05T10:11:12Z'],
    ['0 3 * * *', 'UTC', '2026-05-01T03:00:00Z', '2026-05-05T03:00:00Z', '2026-05-05T03:00:00Z'],
    ['0 3 * * *', 'Europe/Berlin', '2026-03-01T00:00:00Z', '2026-03-30T00:59:59Z', '2026-03-29T01:00:00Z'],
    ['0 3 * * *', 'UTC', '2026-05-05T03:00:00Z', '2026-05-06T02:59:59Z', null],
    ['0 3 * * *', 'UTC', '2026-05-05T03:00:00Z', '2026-05-01T00:00:00Z', null],
  ])('finds the latest time of %s in %s after %s until %s', (expression, zone, since, now, due) => {
    expect(new Schedule(expression, zone).latest(new Date(since), new Date(now))).toEqual(due && new Date(due));
  });

  it.each([
    ['2026-03-28T12:00:00Z', 'is skipped'],
    ['2026-10-24T12:00:00Z', 'comes twice'],
  ])('has one time on the night after %s, in which its hour %s', (noon) => {
    const schedule = new Schedule('30 2 * * *', 'Europe/Berlin');
    const first = schedule.after(new Date(noon)) as Date;
    const hoursAfter = (time: Date): number => (time.getTime() - Date.parse(noon)) / 3_600_000;
    expect(hoursAfter(first)).toBeLessThan(24);
    expect(hoursAfter(schedule.after(first) as Date)).toBeGreaterThan(24);
  });

  it.each([
    ['61 * * * *', 'UTC', "the expression is '61 * * * *'"],
    ['0 0 30 2 *', 'UTC', 'which has a time in the future'],
    ['2999-01-01T00:00:00', 'UTC', 'a cron expression'],
    ['* * * * *', 'Mars/Olympus', "timezone is 'Mars/Olympus'"],
  ])('refuses %s in %s', (expression, zone, text) => {
    expect(() => new Schedule(expression, zone)).toThrow(text);
  });
});

describe('the choices that may lose data', () => {
  const resolve = (options: JoinOptions) => resolveOptions({ secret, ...options }).member;

  it.for([
    [{ peers: 'a' }, "add { dir: 'temporary', autoRecover: true }"],
    [{ peers: 'a', autoRecover: false }, "add { dir: 'temporary' }"],
    [{ peers: ['a', ' dns:app'], dir: 'data' }, /^expectedCopies is missing.*\{ expectedCopies: 1 \}/],
    [{ peers: 'dns:app' }, /^dir is missing.*expectedCopies is missing/],
    [{ peers: 'a', dir: 'data', autoRecover: true }, "false unless dir is 'temporary'"],
  ] as const)('are not made for %j, whose refusal names the options to add', ([options, text]) => {
    expect(() => resolve(options)).toThrow(text);
  });

  it.for([
    [{ peers: 'alone' }, undefined, false],
    [{ peers: 'a, dns:7000', dir: 'temporary' }, undefined, false],
    [{ peers: 'dns:app', expectedCopies: 1, dir: 'temporary', autoRecover: true }, undefined, true],
    [{ peers: 'a', dir: './temporary' }, `${process.cwd()}/temporary`, false],
  ] as const)('of %j are the directory %s and automatic recovery: %s', ([options, dir, isAutomatic]) => {
    const member = resolve(options);
    expect([member.dir, generationsFor(member, {} as Apps).isAutomatic]).toEqual([dir, isAutomatic]);
  });

  it('do not pass over the data in a folder named temporary', () => {
    const folder = mkdtempSync(`${tmpdir()}/options-`);
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(folder);
    onTestFinished(() => {
      cwd.mockRestore();
      rmSync(folder, { recursive: true });
    });
    mkdirSync(`${folder}/temporary/member`, { recursive: true });
    expect(() => resolve({ peers: 'a', dir: 'temporary' })).toThrow("it must be './temporary'");
  });
});
