import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { type Config, resolveConfig } from '../../src/config/config.js';
import { createLogger } from '../../src/telemetry/logger.js';

const directory = mkdtempSync(join(tmpdir(), 'logger-'));
afterAll(() => rmSync(directory, { recursive: true }));

function configOf(...argv: string[]): Config {
  const parsed = parseCommandLine(argv, {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('not a run');
  return resolveConfig(parsed.flags, false);
}

describe('the log', () => {
  it("has etcd's names of fields in JSON", () => {
    const file = join(directory, 'json');
    const logger = createLogger('n1', 'info', 'json', [file]);
    logger.info({ revision: 7 }, 'hello');
    logger.error({ err: new Error('broken', { cause: new Error('deeper') }) }, 'no luck');
    logger.debug('left out');
    const [first, second, ...more] = readFileSync(file, 'utf8').trimEnd().split('\n');
    expect(Object.keys(JSON.parse(first as string))).toEqual(['level', 'ts', 'node', 'revision', 'msg']);
    expect(JSON.parse(first as string)).toMatchObject({ level: 'info', node: 'n1', revision: 7, msg: 'hello' });
    expect(Date.now() - Date.parse(JSON.parse(first as string).ts)).toBeLessThan(60_000);
    const error = { level: 'error', error: 'broken: deeper', stacktrace: expect.stringContaining('logger.test') };
    expect(JSON.parse(second as string)).toMatchObject(error);
    expect(more).toEqual([]);
  });

  it('goes to every output, with each level that is asked for, after what is there', () => {
    const files = [join(directory, 'one'), join(directory, 'two')];
    for (const text of ['before', 'after']) createLogger('n1', 'debug', 'pretty', files).debug({ text }, 'hello');
    const [one, two] = files.map((file) => readFileSync(file, 'utf8'));
    expect(one).toMatch(/DEBUG: hello \{"text":"before"\}\n.*DEBUG: hello \{"text":"after"\}\n$/);
    expect(two).toBe(one);
  });

  it.each(['json', 'pretty'] as const)('has no control character of a user, in the format %s', (format) => {
    const file = join(directory, `controls-${format}`);
    const name = 'a\nFORGED\r\u001b[2J\u009b\u007f\u2028\u202e\u0000z';
    const logger = createLogger(name, 'info', format, [file]);
    logger.info({ name, zone: name, keys: { [name]: [name] } }, `added ${name}`);
    logger.error({ err: new Error(name, { cause: new Error(name) }) }, 'no luck');
    const text = readFileSync(file, 'utf8');
    expect(text.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u2028\u202e]/u);
    expect(text).not.toMatch(/^\s*FORGED/m);
    expect(text).toContain('added a\\nFORGED');
    if (format === 'json') expect(JSON.parse(text.split('\n')[0] as string)).toMatchObject({ name });
    else expect(text).toMatch(/^\s+at .*logger\.test/m);
  });

  it('that cannot be written is refused with the cause', () => {
    const file = join(directory, 'no', 'such');
    expect(() => createLogger('n1', 'info', 'json', [file])).toThrow(`--log-outputs: ${file}: ENOENT`);
  });

  it("takes etcd's flags", () => {
    expect(configOf('--log-format=console', '--log-level=panic')).toMatchObject({
      logFormat: 'pretty',
      logLevel: 'fatal',
    });
    expect(configOf('--log-outputs=systemd/journal,stdout,/a/b').logOutputs).toEqual(['stderr', 'stdout', '/a/b']);
    expect(() => configOf('--log-outputs=default,stdout')).toThrow(/"default" cannot be combined with other outputs/);
  });
});
