import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { encodeUtf8, utf8Length, writeUtf8 } from '../src/wire/utf8.js';

it('a text has the length that it is written with, whatever its characters, also halves of pairs', async () => {
  const units = fc.array(fc.integer({ min: 0, max: 0xffff }));
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.string({ unit: 'binary' }),
        units.map((each) => String.fromCharCode(...each)),
      ),
      (text) => {
        const bytes = Buffer.from(text, 'utf8');
        expect(utf8Length(text)).toBe(bytes.length);
        expect(Buffer.compare(encodeUtf8(text), bytes)).toBe(0);
        expect(writeUtf8(text, new Uint8Array(bytes.length))).toBe(bytes.length);
      },
    ),
  );
});
