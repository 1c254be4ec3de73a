// Five copies under load go from the last release to this one and back, one at a time.

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  LAST_RELEASE,
  lacksReleases,
  releasedPackage,
  reportLack,
  waitUntil,
  whyNoMachines,
} from '@understudy/testbed';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Fleet, THIS_RELEASE } from './fleet.js';
import { install } from './installed.js';

const noMachines = await whyNoMachines();
if (noMachines !== undefined) reportLack(`five copies on machines of their own: ${noMachines}`);

async function startApp(entry: string) {
  const folder = await install();
  const fleet = await Fleet.create(folder);
  onTestFinished(async () => {
    await fleet.close();
    rmSync(folder, { recursive: true });
  });
  for (const machine of [1, 2, 3, 4, 5]) fleet.start(machine, entry);
  await fleet.working();
  return {
    /** Replaces every copy. The app keeps its data and its promises. */
    async deploy(next: string): Promise<void> {
      for (const old of [...fleet.copies]) {
        await fleet.ready(fleet.start(fleet.machineAfter(old.machine), next));
        await fleet.end(old, 'SIGTERM', 'app');
      }
      await fleet.working();
      expect(fleet.journal.violations()).toEqual([]);
      expect(fleet.journal.generations()).toHaveLength(1);
    },
    /** The data directories of the three voters are marked with this cluster version. */
    hasVersion(version: number): Promise<unknown> {
      const isMarked = (name: string): boolean =>
        readdirSync(join(folder, name), { recursive: true, encoding: 'utf8' }).some((path) =>
          path.endsWith(`identity/format-${version}`),
        );
      const marked = () => [...fleet.copies].filter(({ name }) => isMarked(name));
      return waitUntil(`the voters have version ${version}`, () => marked().length >= 3);
    },
  };
}

describe.skipIf(noMachines !== undefined || lacksReleases())('an app', { timeout: 900_000 }, () => {
  it('goes from the last release to this one and back', async () => {
    const released = await releasedPackage(LAST_RELEASE, 'embedded');
    const app = await startApp(released);
    await app.deploy(THIS_RELEASE);
    await app.hasVersion(4);
    await app.deploy(released);
  });

  // An upgraded cluster reaches that version after an hour, and a new one at once.
  it('goes back to the last release from its highest cluster version, and forward again', async () => {
    const released = await releasedPackage(LAST_RELEASE, 'embedded');
    const app = await startApp(THIS_RELEASE);
    await app.hasVersion(LAST_RELEASE.version);
    await app.deploy(released);
    await app.hasVersion(LAST_RELEASE.version);
    await app.deploy(THIS_RELEASE);
  });
});
