import { Serializer } from 'node:v8';
import { expect, it, onTestFinished, vi } from 'vitest';
import { encodeClone, whyClonesAreNotPortable } from '../src/state/clone-format.js';
import { decodeValue } from '../src/state/typed/encoding.js';

/** Makes this Node write the number of another format. */
function writeFormat(format: number): void {
  const { releaseBuffer } = Serializer.prototype;
  const spy = vi.spyOn(Serializer.prototype, 'releaseBuffer').mockImplementation(function (this: Serializer) {
    return releaseBuffer.call(this).fill(format, 1, 2);
  });
  onTestFinished(() => spy.mockRestore());
}

it.each([15, 16])('a Node with format %d writes format 15', (format) => {
  writeFormat(format);
  const bytes = encodeClone({ at: new Date(0) });
  expect([bytes[1], decodeValue(bytes), whyClonesAreNotPortable()]).toEqual([15, { at: new Date(0) }, null]);
});

it('an unknown format is named, and keeps its number', () => {
  writeFormat(17);
  expect([encodeClone(1)[1], whyClonesAreNotPortable()]).toEqual([17, expect.stringContaining('in format 17')]);
});
