import { onTestFinished } from 'vitest';
import type { Archive } from '../../src/archives.js';
import { Site } from '../../src/site.js';

/** Unpacks the archive for the running test. The site is disposed of even if that test hangs. */
export async function openSite(archive: Archive): Promise<Site> {
  const site = await Site.create(archive);
  onTestFinished(() => site[Symbol.asyncDispose]());
  await archive.unpack(site.folder);
  return site;
}
