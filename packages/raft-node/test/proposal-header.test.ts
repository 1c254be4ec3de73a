import { expect, test } from 'vitest';
import { ProposalHeader, proposalView, sequenceOf } from '../src/wire/proposal-header.js';

test('payloads of any size keep their bytes while later ones are encoded', () => {
  const header = new ProposalHeader(1, 2);
  const datas = Array.from({ length: 200 }, (_, i) => Buffer.alloc((i * 997) % 20_000, i));
  const payloads = datas.map((data, i) => header.encode(i + 1, data));
  expect(payloads.map(sequenceOf)).toEqual(datas.map((_, i) => i + 1));
  expect(payloads.findIndex((payload, i) => !datas[i]?.equals(proposalView(payload)))).toBe(-1);
});

test('small payloads keep little more than their own bytes alive, however many buffers are made between them', () => {
  const header = new ProposalHeader(1, 2);
  const payloads = Array.from({ length: 1000 }, (_, i) => {
    for (let read = 0; read < 30; read++) Buffer.allocUnsafe(3000);
    return header.encode(i + 1, new Uint8Array(100));
  });
  const blocks = [...new Set(payloads.map(({ buffer }) => buffer))];
  expect(blocks.reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(200_000);
});
