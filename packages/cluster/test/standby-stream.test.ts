import { expect, it } from 'vitest';
import { proofOf } from '../src/peers/secret-proof.js';
import type { StandbyReport } from '../src/records/standby-messages.js';
import { StandbyStream } from '../src/registry/standby-stream.js';
import { standbyReport } from './fixtures.js';

const SECRET = Buffer.from('a secret that is long enough');
const REPORT = standbyReport();

function challenged(): { stream: StandbyStream; proof: Uint8Array } {
  const stream = new StandbyStream({ send: () => true, end: () => undefined }, false);
  const challenge = stream.examine({ ...REPORT, proof: new Uint8Array(0) }, [SECRET]);
  return { stream, proof: proofOf(SECRET, challenge as Uint8Array, REPORT) };
}

it('a proof of the secret counts only on its connection, and for its registration, URLs and cluster', () => {
  const { stream, proof } = challenged();
  const evidence = (on: StandbyStream, change: Partial<StandbyReport>) => {
    on.examine({ ...REPORT, proof, ...change }, [SECRET]);
    return on.evidence;
  };
  expect(evidence(stream, {})).toBe('secret');
  expect(evidence(challenged().stream, {})).toBe('other-secret');
  const changes = [{ registration: '00000000000000ab' }, { peerUrls: ['http://t:2380'] }, { clusterId: 8 }];
  for (const change of [...changes, { proof: proof.subarray(1) }])
    expect(evidence(stream, change)).toBe('other-secret');
});
