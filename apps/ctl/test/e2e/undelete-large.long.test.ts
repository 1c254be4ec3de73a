/** A large undelete from the backups, with its figures. UNDELETE_KEYS sets the number of keys, a multiple of 1,000. */
import { appendFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { sized, whyNoMachines } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { FolderHosts } from './folder-hosts.js';

const KEYS = Number(process.env['UNDELETE_KEYS'] || sized({ smallest: 100_000, full: 1_000_000 }));
const LOAD = fileURLToPath(new URL('undelete-load.ts', import.meta.url));
const CTL = fileURLToPath(new URL('../../bin/understudyctl.js', import.meta.url));
const LONG_MS = 1_800_000;

it.skipIf(await whyNoMachines())(
  `a tenth of ${KEYS} keys comes back from the backups under writers, and no other key changes`,
  async () => {
    const hosts = await FolderHosts.create(3, ['10.0.0.1', '10.0.0.2', '10.0.0.3']);
    for (const n of hosts.all) {
      appendFileSync(
        hosts.pathOn(n, 'cluster', 'understudy.yaml'),
        `backup-url: file://${hosts.pathOn(1, 'backups')}\n`,
      );
    }
    await hosts.deploy();
    const { code, stdout, stderr } = await hosts.runWithin(LONG_MS, 1, [process.execPath, LOAD, CTL, String(KEYS)]);
    console.log(stdout);
    expect(code, stderr).toBe(0);
    expect(stdout).toContain('from the backups');
  },
  LONG_MS,
);
