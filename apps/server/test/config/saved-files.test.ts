/** Password, key and config files as editors and shells save them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseAuthToken } from '../../src/config/auth-token.js';
import { addFromFile } from '../../src/config/config-file.js';
import { secretWarnings } from '../../src/config/config-warnings.js';
import { initialRootPassword } from '../../src/config/root-password.js';

function fileOf(content: string | Buffer): string {
  const directory = mkdtempSync(join(tmpdir(), 'saved-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'file'), content);
  return join(directory, 'file');
}

const fromPowerShell = (line: string): Buffer => Buffer.from(`\ufeff${line}\r\n`, 'utf16le');

it('a password in UTF-16 is the same password', () => {
  expect(initialRootPassword(fileOf(fromPowerShell('grün')))).toBe('grün');
});

it('a space after a password stays part of it, with a warning', () => {
  const password = initialRootPassword(fileOf('secret \n'));
  expect(password).toBe('secret ');
  const warnings = secretWarnings({ clusterSecret: null, initialRootPassword: password });
  expect([...warnings]).toMatchObject([{ code: 'padded-password' }]);
});

it('a JWT key in PEM is decoded, and an HMAC secret is not', () => {
  const keyFor = (method: string) =>
    parseAuthToken(`jwt,sign-method=${method},priv-key=${fileOf(fromPowerShell('key'))}`)?.privateKey;
  expect(keyFor('RS256')).toEqual(Buffer.from('key\n'));
  expect(keyFor('HS256')).toEqual(fromPowerShell('key'));
});

it.each(['', '\ufeff\r\n', '# name: n1\n', '---\n', '{}'])(
  'a config file without settings gets a warning: %j',
  (text) => {
    expect(addFromFile(fileOf(text), new Map([['join', 'http://n1:2380']]))).toEqual([
      expect.stringContaining('is empty'),
    ]);
  },
);

it('a blank config file is refused if nothing else gives a URL, but one with only comments is not', () => {
  expect(() => addFromFile(fileOf('\ufeff\r\n'), new Map([['name', 'n1']]))).toThrow('is empty');
  expect(addFromFile(fileOf('# name: n1\n'), new Map())).toHaveLength(1);
});
