import { randomBytes } from 'node:crypto';
import { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import { TLSSocket } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { Budget } from '../src/memory/budget.js';
import { shortenWrites } from '../src/memory/short-writes.js';

const KIB = 1024;

it('long writes are passed on in pieces, complete and in order', async () => {
  const writes: Buffer[] = [];
  const socket = new Duplex({
    decodeStrings: false,
    writev(chunks, done) {
      writes.push(Buffer.concat(chunks.map(({ chunk }) => Buffer.from(chunk))));
      setImmediate(done);
    },
  });
  shortenWrites(socket, () => 20 * KIB);
  const chunks = [randomBytes(100 * KIB), 'a', 'é'.repeat(30 * KIB), randomBytes(5)];
  for (const chunk of chunks) socket.write(chunk);
  await finished(socket.end(), { readable: false });
  expect(Math.max(...writes.map(({ length }) => length))).toBe(20 * KIB);
  expect(Buffer.concat(writes).equals(Buffer.concat(chunks.map((chunk) => Buffer.from(chunk))))).toBe(true);
});

it('connections with TLS beyond their share are admitted only while the process has free memory', () => {
  let freeBytes = 0;
  const budget = new Budget({ freeBytes: () => freeBytes }, { bytes: 1024 * KIB });
  const isAdmitted = (usesTls: boolean): boolean => {
    const plain = new Duplex({ read() {}, write() {} });
    const socket = usesTls ? new TLSSocket(plain, { isServer: true }) : plain;
    onTestFinished(() => void socket.destroy());
    return !budget.accept(socket).isSurplus;
  };
  expect(Array.from({ length: 11 }, () => isAdmitted(true))).toEqual([...Array(10).fill(true), false]);
  expect(isAdmitted(false)).toBe(true);
  freeBytes = 1024 * KIB;
  expect(isAdmitted(true)).toBe(true);
});
