import { expect, test } from 'vitest';
import { Findings } from '../../src/ladder/inspection/findings.js';

const inbound = { voterId: 1, direction: 'inbound', failure: '' } as const;
const outbound = { ...inbound, direction: 'outbound' } as const;
const broken = { ...outbound, failure: 'refused' };

test('a link is unchecked after one failed probe, and broken after two', () => {
  const findings = new Findings();
  findings.attempted({ links: [inbound, outbound], isClean: true }, '', 1);
  findings.attempted({ links: [inbound, broken], isClean: false }, '', 2);
  expect(findings.probed?.links).toEqual([inbound]);
  findings.attempted({ links: [inbound, broken], isClean: false }, '', 3);
  expect(findings.probed?.links).toEqual([inbound, broken]);
});

test('a result is not current once the voters have changed, or while a failure awaits confirmation', () => {
  const findings = new Findings();
  findings.attempted({ links: [inbound, outbound], isClean: true }, 'n1', 1);
  expect([findings.isCurrent('n1'), findings.isCurrent('n1 n2')]).toEqual([true, false]);
  findings.attempted({ links: [inbound, broken], isClean: false }, 'n1 n2', 2);
  expect(findings.isCurrent('n1 n2')).toBe(false);
});
