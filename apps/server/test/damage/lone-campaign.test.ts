import { expect, test } from 'vitest';
import { damageLoneServers } from './lone-campaign.js';

test.each(['segments', 'level'])(
  'damage to any file of a lone server on %s is refused with what to do, made good, or changes nothing',
  async (engine) => {
    const { table, faults } = await damageLoneServers(1, 48, engine);
    expect(faults).toEqual([]);
    expect(table.count('no change')).toBe(0);
    expect(table.count('refused')).toBeGreaterThan(3);
  },
  300_000,
);
