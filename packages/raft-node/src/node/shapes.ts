/** One object of each short-lived class on the path of a request. CONTRIBUTING.md says why they must stay alive. */
import { PendingProposal } from '../requests/pending-proposals.js';
import { PendingRead } from '../requests/pending-reads.js';
import { ByteReader, ByteWriter } from '../wire/bytes.js';
import type { NodeComponents } from './node-components.js';

export function shapesOf<Result, Local>({ proposals, reads }: NodeComponents<Result, Local>): readonly object[] {
  const proposal = new PendingProposal(proposals, 0, new Uint8Array(0), undefined, () => {});
  proposal.term = Number.MAX_SAFE_INTEGER;
  proposal.passedTo = Number.MAX_SAFE_INTEGER;
  return [proposal, new PendingRead(reads, 'applied', () => {}), new ByteReader(Buffer.alloc(0)), new ByteWriter(0)];
}
