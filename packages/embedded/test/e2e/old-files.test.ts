import { lstatSync, lutimesSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { join } from '../../src/index.js';

it('a running member leaves no file old enough for a cleaner of the temporary directory', {
  tags: ['slow'],
}, async () => {
  await using cluster = await join({ peers: 'alone' });
  await cluster.whenReady();
  const folder = dirname(cluster.client.endpoints[0]!.slice('unix://'.length));
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const lasting = ['.', ...names.filter((name) => /(client|control-1|identity|CURRENT|member)$/.test(name))];
  expect(lasting.length).toBeGreaterThan(5);
  for (const name of lasting) lutimesSync(`${folder}/${name}`, 0, 0);
  await expect.poll(() => lasting.filter((name) => lstatSync(`${folder}/${name}`).mtimeMs === 0)).toEqual([]);
});
