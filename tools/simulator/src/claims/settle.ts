/** Waits until no claim may be older than the last change of the world. The limits are those of the manual. */
import { Violation } from '../violation.js';
import { namesOf, type Site } from './site.js';

const MAX_LINKS_AGE_MS = 15_000;
/** Learners and the next two standbys are candidates. */
const MAX_VERDICT_AGE_MS = { candidate: 20_000, other: 70_000 };
const CANDIDATES = 2;
/** So that claims are read at any phase of the leader's checks. */
const JITTER_MS = 5_000;

export async function settleLinks({ fleet, isCalm, random }: Site): Promise<void> {
  await fleet.run((isCalm ? 0 : MAX_LINKS_AGE_MS) + random.below(JITTER_MS));
}

/** A verdict counts as soon as its own age says that it is newer than the change. */
export async function settleVerdicts(site: Site): Promise<void> {
  const { clock } = site.fleet;
  const changedAtMs = clock.now;
  await settleLinks(site);
  if (site.isCalm) return;
  const maxAgeMs = MAX_VERDICT_AGE_MS[site.setup.standbys <= CANDIDATES ? 'candidate' : 'other'];
  await site.expect('claim-age', changedAtMs + maxAgeMs - clock.now, async () => {
    const sinceChangeMs = clock.now - changedAtMs;
    const fit = await site.candidates('fit');
    const old = fit.find(({ verdict }) => (verdict?.ageMs ?? Number.POSITIVE_INFINITY) >= sinceChangeMs);
    if (old !== undefined) return `${old.name} is called fit by a check of ${old.verdict?.ageMs} ms ago`;
    for (const machine of site.inventory.named(fit)) {
      const defect = site.inventory.defects.get(machine);
      if (defect !== undefined) throw new Violation('honest-verdict', `${machine.name} is called fit, with ${defect}`);
    }
    return null;
  });
  await site.expect('claims-made', MAX_VERDICT_AGE_MS.other, async () => {
    const unverified = await site.candidates('unverified');
    return unverified.length === 0 ? null : `${namesOf(unverified)} stays unverified`;
  });
}
