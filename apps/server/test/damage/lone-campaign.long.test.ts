import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { damageLoneServers } from './lone-campaign.js';

test.each(['segments', 'level'])(
  'random damages to the files of a lone server on %s: none is served',
  async (engine) => {
    const { table, faults } = await damageLoneServers(20_261_121, sized({ smallest: 100, full: 500 }), engine);
    console.log(String(table));
    expect(faults).toEqual([]);
    expect(table.count('no change')).toBe(0);
    for (const verdict of ['refused', 'built again', 'harmless'])
      expect(table.count(verdict)).toBeGreaterThan(sized({ smallest: 0, full: 20 }));
  },
  900_000,
);
