import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { crc32c } from '../src/index.js';
import { joinCrc32c } from '../src/internal/index.js';
import { WasmCrc32c } from '../src/wasm-crc32c.js';

/** The definition, one bit a step. */
function bitwise(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  }
  return (crc ^ 0xffffffff) >>> 0;
}

test('the published check values come out (RFC 3720, B.4)', () => {
  expect(crc32c(new TextEncoder().encode('123456789'))).toBe(0xe3069283);
  expect(crc32c(new Uint8Array(32))).toBe(0x8a9136aa);
  expect(crc32c(new Uint8Array(32).fill(0xff))).toBe(0x62a8ab43);
  expect(crc32c(Uint8Array.from({ length: 32 }, (_, i) => i))).toBe(0x46dd794e);
  expect(crc32c(new Uint8Array(0))).toBe(0);
});

test('any bytes give what the definition gives, whole or in two parts', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 1500, size: 'max' }), fc.nat(700), (bytes, cut) => {
      const at = Math.min(cut, bytes.length);
      const expected = bitwise(bytes);
      expect(crc32c(bytes)).toBe(expected);
      expect(crc32c(bytes, crc32c(bytes, 0, 0, at), at)).toBe(expected);
      expect(crc32c(bytes.subarray(at), crc32c(bytes.subarray(0, at)))).toBe(expected);
    }),
  );
});

const LONG = randomBytes(70_000);
/** Each remainder of a step, and both sides of the limits for shortening. */
const LENGTHS = [505, 32_760, 33_270, 65_530].flatMap((from) => Array.from({ length: 17 }, (_, i) => from + i));

afterEach(() => {
  vi.unstubAllGlobals();
});

test('long inputs are shortened, and give what the definition gives', () => {
  expect(WasmCrc32c.create(new Int32Array(0))).not.toBeNull();
  for (const length of LENGTHS) {
    expect(crc32c(LONG, crc32c(LONG, 0, 0, 3), 3, 3 + length)).toBe(bitwise(LONG.subarray(0, 3 + length)));
  }
});

test('the embedded WebAssembly is what its source compiles to', () => {
  const script = fileURLToPath(new URL('../scripts/generate.mjs', import.meta.url));
  const { status, stderr } = spawnSync(process.execPath, [script, '--check'], { encoding: 'utf8' });
  expect(status, stderr).toBe(0);
});

test('a process without WebAssembly gets the same checksums', async () => {
  vi.resetModules();
  const fresh = await import('../src/crc32c.js');
  vi.stubGlobal('WebAssembly', undefined);
  expect(WasmCrc32c.create(new Int32Array(0))).toBeNull();
  expect(fresh.crc32c(LONG)).toBe(bitwise(LONG));
});

test.each([0, 1, 255, 3072, 65_536, 2 ** 25 - 1])(
  'two checksums join to that of both inputs, if the second has %i bytes',
  (length) => {
    const [first, second] = [Buffer.from('first'), Buffer.alloc(length, 'second')];
    expect(joinCrc32c(crc32c(first), crc32c(second), length)).toBe(crc32c(second, crc32c(first)));
  },
);
