/** The metrics of verification and repair. */
import type { Registry } from 'prom-client';
import type { Member } from '../member/member.js';
import { Scraped } from '../telemetry/scraped.js';
import type { RepairHost } from './repair-deps.js';

export function integrityRegistry(member: Member, { damageAtStart, states }: RepairHost): Registry {
  const { integrity } = member.state;
  const failedAtStart = Number(damageAtStart !== null || states.damaged.length > 0);
  const scraped = new Scraped();
  scraped.gauge(
    'understudy_state_corrupt',
    '1 while the state on disk has corruption that is not repaired, or is outvoted.',
    () => Number(member.isCorrupt),
  );
  scraped.gauge(
    'understudy_state_set_aside',
    'Damaged states that are kept on disk until their replacement is verified.',
    () => states.damaged.length,
  );
  scraped.counter(
    'understudy_state_failed_checks_total',
    'Checks that found corruption. A start with a damaged state counts as one.',
    () => failedAtStart + integrity.status().failedChecks,
  );
  scraped.counter(
    'understudy_state_repaired_records_total',
    'Corrupt records that were replaced with a good copy.',
    () => integrity.status().repairedRecords,
  );
  scraped.counter(
    'understudy_state_verified_bytes_total',
    'Bytes that the scrubber has verified.',
    () => integrity.status().verifiedBytes,
  );
  scraped.gauge(
    'understudy_state_verified_timestamp_seconds',
    'When the last complete pass of the scrubber ended; 0 if none has.',
    () => (integrity.status().verifiedAtMs ?? 0) / 1000,
  );
  const { repair } = member.findings;
  scraped.counters(
    'understudy_state_comparisons_total',
    "Comparisons of this member's keys with those of the others, by result: equal, different or inconclusive.",
    ['result'],
    () => Object.entries(repair.comparisons).map(([result, count]) => [{ result }, count]),
  );
  scraped.gauge(
    'understudy_state_differing_members',
    'Members whose keys are known to differ from those of another member.',
    () => repair.differing.size,
  );
  return scraped.registry;
}
