/** The problems that a member sees, counted by kind. */
import type { Problem } from '@understudy/membership';
import type { Registry } from 'prom-client';
import { type Row, Scraped } from './scraped.js';

export function problemRegistry(problems: () => readonly Problem[]): Registry {
  const scraped = new Scraped();
  scraped.gauges(
    'understudy_problems',
    'Problems that this member sees, by "code" and "severity".',
    ['code', 'severity'],
    () => {
      const rows = new Map<string, Row>();
      for (const { code, severity } of problems()) rows.set(code, [{ code, severity }, (rows.get(code)?.[1] ?? 0) + 1]);
      return [...rows.values()];
    },
  );
  return scraped.registry;
}
