import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { clusterSecret, secretsIn } from '../../src/config/cluster-secret.js';
import { secretWarnings } from '../../src/config/config-warnings.js';

const HEADER = '# understudy cluster secrets';
const A = 'a'.repeat(64);
const B = 'b'.repeat(24);
const BINARY = Buffer.from(`\xff\xfe\0${A}\n${B}\xa0`, 'latin1');

function read(content: string | Buffer): Uint8Array[] {
  const directory = mkdtempSync(join(tmpdir(), 'cluster-secret-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'file'), content);
  return secretsIn(clusterSecret(join(directory, 'file')));
}

describe('a file without the header', () => {
  it.each([A, `${A}\n${B}`, `# a comment\n${A}`, `base64:${A}`, BINARY])('is one secret (%#)', (content) => {
    expect(read(Buffer.concat([Buffer.from(content), Buffer.from('\r\n')]))).toEqual([Buffer.from(content)]);
  });

  it.each([`${A}\xfc\r\n${B}`, `\xff\xfe${A}\0\xd8${B}`, `\xff\xfe${A}a`])(
    'has no second secret if it cannot be decoded (%#)',
    (latin1) => {
      const content = Buffer.from(latin1, 'latin1');
      expect(read(content)).toEqual([content]);
    },
  );

  it('gets a warning if it looks like a list', () => {
    const warns = (content: string | Buffer) =>
      [...secretWarnings({ clusterSecret: Buffer.from(content), initialRootPassword: null })].length > 0;
    expect([`${A}\n`, BINARY, `${HEADER}\n${A}`, `${A}\n${B}`].map(warns)).toEqual([false, false, false, true]);
  });

  const windows = `\ufeff${A}\r\n${B}\r\n`;
  const saved = [Buffer.from(windows), Buffer.from(windows, 'utf16le'), Buffer.from(windows, 'utf16le').swap16()];

  it.each(saved)('matches the same text in another encoding, and keeps its exact value too (%#)', (content) => {
    const [exact, decoded] = read(content);
    expect(String(decoded)).toBe(`${A}\n${B}`);
    expect(content.includes(exact as Buffer)).toBe(true);
  });
});

describe('a list', () => {
  const list = `${HEADER}\n${A}\n\n# the next one\n  ${B}`;
  const windows = `\ufeff${list.replaceAll('\n', ' \r\n')}\r\n`;

  const utf16 = (end = '') => Buffer.from(windows + end, 'utf16le');
  const appendedByShell = Buffer.concat([utf16(), Buffer.from('\n')]);

  it.each([list, windows, utf16(), utf16().swap16(), utf16('# \ufffd'), appendedByShell])(
    'has a secret on each line (%#)',
    (content) => {
      expect(read(content).slice(0, -1).map(String)).toEqual([A, B]);
    },
  );

  it('also has its own content as a secret', () => {
    expect(read(`${list}\n`).map(String)).toContain(list);
  });

  it('can hold the secret of any file', () => {
    const file = Buffer.concat([BINARY, Buffer.from('\n')]);
    expect(read(`${HEADER}\nbase64:${file.toString('base64')}`)[0]).toEqual(read(file)[0]);
  });

  it.each([
    ['', /lists 0 secrets/],
    [`${A}\n`.repeat(9), /lists 9 secrets/],
    [`${A}\nshort`, /line 3 of .* has 5 bytes/],
    [`base64:${A}!`, /line 2 of .* is not valid base64/],
  ])('is refused with the cause (%#)', (lines, cause) => {
    expect(() => read(`${HEADER}\n${lines}`)).toThrow(cause);
  });
});
