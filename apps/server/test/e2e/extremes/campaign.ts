/** The tests of a campaign: one cluster, and one test for each seed. Forty seeds in a row try every shape. */
import { lacks, seededRandom, testSeed } from '@understudy/testbed';
import { beforeAll, describe, expect, it } from 'vitest';
import { DATA_SHAPES, FIELD_SHAPES, type Shape } from './shapes.js';
import { describeBurst, drawBurst, Site } from './site.js';

const SEED_TIMEOUT_MS = 1_200_000;

function shapesOf(seed: number): Shape[] {
  const oneIn = (count: number) => (_: Shape, at: number) => at % count === seed % count;
  return [...DATA_SHAPES.filter(oneIn(10)), ...FIELD_SHAPES.filter(oneIn(40))];
}

export function describeCampaign({ seeds, smallKeys }: { readonly seeds: number; readonly smallKeys: number }): void {
  describe.skipIf(process.platform !== 'linux' || lacks('openssl'))(
    `machines in containers of 512 MiB with ${smallKeys} small keys`,
    () => {
      let site: Site;
      beforeAll(async () => {
        site = await Site.start(smallKeys);
        return () => site.stop();
      });

      it.each(Array.from({ length: seeds }, (_, at) => testSeed() + at))(
        'survive the extreme requests of seed %i',
        async (seed) => {
          const random = seededRandom(seed);
          const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)] as Item;
          for (const shape of shapesOf(seed)) {
            const burst = drawBurst(shape, pick);
            const { faults, usage, endings } = await site.run(burst, pick);
            console.info(describeBurst(burst), JSON.stringify({ usage, endings }));
            expect(faults, describeBurst(burst)).toEqual([]);
          }
        },
        SEED_TIMEOUT_MS,
      );
    },
  );
}
