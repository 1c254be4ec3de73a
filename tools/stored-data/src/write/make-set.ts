/** Makes the set of the commit that was just released, with that release's own programs. It keeps the archives that exist. */
import assert from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { homedir, hostname } from 'node:os';
import { fileURLToPath } from 'node:url';
import { NEWEST_CLUSTER_VERSION } from '@understudy/cluster/internal/tables';
import { type Release, releasedPackage } from '@understudy/testbed';
import { VOTERS } from '../addresses.js';
import { Archive, KINDS, type Kind } from '../archives.js';
import { Site } from '../site.js';
import { filesWith, votersWithUnappliedEntries } from '../unapplied.js';
import { writeFolder } from './write-folder.js';
import { writeRestored } from './write-restored.js';
import { writeServer } from './write-server.js';

const WRITE_APP = fileURLToPath(new URL('write-app.ts', import.meta.url));
/** A member saves its state every few seconds, which may be just before it is killed. */
const ATTEMPTS = 5;

const WRITERS: Record<Kind, (site: Site, release: Release) => Promise<void>> = {
  server: writeServer,
  'cluster-folder': writeFolder,
  'plain-replicas': (site, release) => writeApp(site, release, 'plain-replicas', 'cluster'),
  'typed-replicas': (site, release) => writeApp(site, release, 'typed-replicas', 'cluster'),
  embedded: (site, release) => writeApp(site, release, 'embedded', 'embedded'),
  restored: writeRestored,
};

const WITHOUT_UNAPPLIED_ENTRIES: readonly Kind[] = ['cluster-folder', 'restored'];

async function writeApp(site: Site, release: Release, kind: Kind, packageName: string): Promise<void> {
  const args = [kind, release.commit, await releasedPackage(release, packageName), site.folder];
  const app = spawn(process.execPath, ['--import=tsx', WRITE_APP, ...args], { stdio: 'inherit' });
  const [, signal] = await once(app, 'exit');
  assert.equal(signal, 'SIGKILL', `the app of ${kind} has failed`);
}

async function makeArchive(archive: Archive, release: Release, kind: Kind): Promise<void> {
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
    await using site = await Site.create(archive);
    await WRITERS[kind](site, release);
    const needsUnapplied = !WITHOUT_UNAPPLIED_ENTRIES.includes(kind);
    if (needsUnapplied && votersWithUnappliedEntries(site.folder).length < VOTERS.length) continue;
    for (const text of [site.folder, `${homedir()}/`, JSON.stringify(hostname())]) {
      assert.deepEqual(filesWith(site.folder, text), [], `the data of ${kind} contains ${text}`);
    }
    return await archive.pack(site.folder);
  }
  throw new Error(`in ${ATTEMPTS} attempts, a voter of ${kind} was always killed without unapplied entries`);
}

const [commit = ''] = process.argv.slice(2);
assert.match(commit, /^[0-9a-f]{8}$/, 'give the first eight digits of the released commit');
for (const kind of KINDS) {
  const archive = new Archive(commit, kind);
  console.log(`${archive.exists ? 'keeping' : 'making'} ${kind} of ${commit}`);
  if (!archive.exists) await makeArchive(archive, { commit, version: NEWEST_CLUSTER_VERSION }, kind);
}
