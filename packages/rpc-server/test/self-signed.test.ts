import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ensureSelfSigned } from '../src/tls/self-signed.js';

it('a key is replaced if its certificate is incomplete, but not if that is valid or cannot be read', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'self-signed-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const [certFile, keyFile] = [join(directory, 'cert.pem'), join(directory, 'key.pem')];
  const ensure = () => ensureSelfSigned(certFile, keyFile, { hosts: ['127.0.0.1'], validityYears: 1 });
  expect([await ensure(), await ensure()]).toEqual([true, false]);
  await writeFile(certFile, '-----BEGIN');
  expect(await ensure()).toBe(true);
  const key = await readFile(keyFile, 'utf8');
  await rm(certFile);
  await symlink(certFile, certFile);
  await expect(ensure()).rejects.toThrow('ELOOP');
  expect(await readFile(keyFile, 'utf8')).toBe(key);
});
