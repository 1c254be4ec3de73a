import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readCertificates, readKeyPair, readPrivateKeys } from '../src/index.js';

const NEW_KEY = { rsa: ['rsa:2048'], ec: ['ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1'] } as const;

describe.skipIf(lacks('openssl'))('PEM files', () => {
  let directory: string;
  const at = (file: string): string => join(directory, file);
  const text = (file: string): string => readFileSync(at(file), 'utf8');
  const write = (file: string, content: string | Uint8Array): string => {
    writeFileSync(at(file), content);
    return at(file);
  };
  const openssl = (...args: string[]): void => {
    execFileSync('openssl', args, { stdio: 'ignore' });
  };
  const make = (name: string, algorithm: keyof typeof NEW_KEY): void => {
    const key = ['-newkey', ...NEW_KEY[algorithm], '-nodes', '-keyout', at(`${name}.key`)];
    openssl('req', '-x509', '-subj', `/CN=${name}`, '-days', '2', ...key, '-out', at(`${name}.crt`));
  };
  const pair = (certFile: string, keyFile: string) => {
    const { cert, key } = readKeyPair(certFile, keyFile);
    return { cert, key };
  };

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'pem-files-'));
    make('one', 'rsa');
    make('two', 'ec');
  });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it('the example of the README is the one in examples, and runs', async () => {
    const source = readFileSync(join(import.meta.dirname, '../examples/people.ts'), 'utf8');
    expect(readFileSync(join(import.meta.dirname, '../README.md'), 'utf8')).toContain(`\`\`\`ts\n${source}\`\`\``);
    const { argv } = process;
    process.argv = ['node', 'people.js', at('one.crt'), at('one.key')];
    const log = vi.spyOn(console, 'log').mockImplementation(() => {});
    onTestFinished(() => {
      process.argv = argv;
      log.mockRestore();
    });
    await import('../examples/people.js');
    expect(log.mock.calls).toEqual([['Grün']]);
  });

  it('certificate and key are found in one file, among others, with text around them and any line ends', () => {
    const plain = pair(at('one.crt'), at('one.key'));
    expect(plain.cert).toBe(text('one.crt'));
    const bundle = `Bag Attributes\n  friendlyName: x\n${text('two.key')}${text('one.crt')}\nkey:\n${text('one.key')}`;
    const saved = [bundle, bundle.replaceAll('\n', '\r\n'), `\ufeff${bundle}`, bundle.replace(/^/gm, '  ')];
    for (const [number, content] of saved.entries()) {
      const file = write(`bundle-${number}.pem`, content);
      expect(pair(file, file)).toEqual(plain);
    }
  });

  it('the certificate of the key comes first, whatever the order in the file', () => {
    const chain = write('chain.crt', text('one.crt') + text('two.crt'));
    expect(pair(chain, at('two.key')).cert).toBe(text('two.crt') + text('one.crt'));
  });

  it('keys in older formats are read', () => {
    openssl('rsa', '-in', at('one.key'), '-traditional', '-out', at('pkcs1.key'));
    openssl('ec', '-in', at('two.key'), '-out', at('sec1.key'));
    const parameters = write(
      'sec1-parameters.key',
      `-----BEGIN EC PARAMETERS-----\nBggq\n-----END EC PARAMETERS-----\n`,
    );
    writeFileSync(parameters, text('sec1.key'), { flag: 'a' });
    expect(pair(at('one.crt'), at('pkcs1.key'))).toEqual(pair(at('one.crt'), at('one.key')));
    expect(pair(at('two.crt'), parameters)).toEqual(pair(at('two.crt'), at('two.key')));
  });

  it('what cannot be used is refused with its cause', () => {
    openssl('rsa', '-in', at('one.key'), '-aes128', '-passout', 'pass:secret', '-out', at('locked.key'));
    openssl('x509', '-in', at('one.crt'), '-outform', 'der', '-out', at('one.der'));
    const damaged = write('damaged.crt', text('one.crt').replace(/^MII.{20}/m, 'MIIAAAAAAAAAAAAAAAAAAAA'));
    expect(() => readPrivateKeys(at('locked.key'))).toThrow('the private key is encrypted; give one without');
    expect(() => readCertificates(at('one.der'))).toThrow('one.der: is in DER, not PEM');
    expect(() => readCertificates(damaged)).toThrow('certificate 1 is damaged');
    expect(() => readCertificates(at('one.key'))).toThrow('one.key: a private key and no certificate in it');
    expect(() => readPrivateKeys(at('one.crt'))).toThrow('one.crt: a certificate and no private key in it');
    expect(() => readPrivateKeys(at('none'))).toThrow('none: no such file');
    expect(() => readCertificates(directory)).toThrow('is a directory');
    expect(() => pair(at('one.crt'), at('two.key'))).toThrow('the key is ec, the certificate rsa');
  });
});
