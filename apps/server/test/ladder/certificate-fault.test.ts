import { readFileSync } from 'node:fs';
import type { TlsCertificates } from '@understudy/rpc-server';
import { Authority, lacks } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { certificateFault } from '../../src/ladder/inspection/certificate-fault.js';
import { Machines } from '../machines.js';

it.skipIf(lacks('openssl')).each([
  [1, 'https://127.0.0.1:2379', ''],
  [1, 'https://db.example:2379', 'is not valid for db.example'],
  [-1, 'https://127.0.0.1:2379', 'has expired'],
  [-1, 'http://127.0.0.1:2379', ''],
])('a certificate for loopback and %i days, at %s: "%s"', async (days, url, expected) => {
  const machines = await Machines.open();
  onTestFinished(() => machines.end());
  const { certFile } = new Authority(machines.directory, 'ca').sign('n1', 'n1', { days });
  const certificates = { serverOptions: () => ({ cert: readFileSync(certFile) }) } as TlsCertificates;
  expect(certificateFault(certificates, [url])).toBe(expected);
});
