import { describe, expect, it } from 'vitest';
import { ConfChangeTransition, ConfChangeType } from '../src/conf-change.js';
import { parseConfChange } from '../src/conf-change-codec.js';

const LARGEST_ID = BigInt(Number.MAX_SAFE_INTEGER);

/** The bytes of one change, whatever its fields are. */
function bytesOf(transition: number, type: number, nodeId: bigint): Uint8Array {
  const bytes = Uint8Array.of(1, transition, 0, 1, type, ...new Uint8Array(8));
  new DataView(bytes.buffer).setBigUint64(5, nodeId);
  return bytes;
}

describe('an encoded config change', () => {
  const { JointExplicit } = ConfChangeTransition;
  const { AddLearnerNode } = ConfChangeType;

  it('may have the largest value in each field', () => {
    expect(parseConfChange(bytesOf(JointExplicit, AddLearnerNode, LARGEST_ID))).toMatchObject({
      transition: JointExplicit,
      changes: [{ type: AddLearnerNode, nodeId: Number.MAX_SAFE_INTEGER }],
    });
  });

  it.each([
    ['an unknown transition', bytesOf(JointExplicit + 1, AddLearnerNode, 1n)],
    ['an unknown type', bytesOf(JointExplicit, AddLearnerNode + 1, 1n)],
    ['an id that a number cannot hold', bytesOf(JointExplicit, AddLearnerNode, LARGEST_ID + 1n)],
  ])('is refused with %s', (_what, bytes) => {
    expect(parseConfChange(bytes)).toBeNull();
  });
});
