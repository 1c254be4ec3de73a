// Which copies of a cluster folder count as stale.
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { recordVersions, refuseStaleCopy } from '../src/service/folder-history.js';
import { Installer } from '../src/service/installer.js';

const root = fs.mkdtempSync(join(tmpdir(), 'folder-history-'));
afterAll(() => fs.rmSync(root, { recursive: true }));

type Files = Readonly<Record<string, string>>;

const folder = (settings = '', password = 'first'): Files => ({
  'understudy.yaml': `machines: [10.0.0.1]\n${settings}\ninitial-cluster-token: ours\n`,
  'root.password': `${password}\n`,
});

function write(directory: string, files: Files): string {
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(directory, name)), { recursive: true });
    fs.writeFileSync(join(directory, name), text);
  }
  return directory;
}

/** A machine on which these versions were installed in turn. */
async function machineWith(...versions: Files[]) {
  const home = fs.mkdtempSync(join(root, 'machine-'));
  const places = { installed: join(home, 'cluster'), replaced: join(home, 'replaced'), record: join(home, 'record') };
  const installer = new Installer({ say: () => {}, warn: () => {} }, false);
  for (const files of versions) {
    await recordVersions(installer, write(places.installed, files), Object.keys(files), places);
  }
  const undoneBy = (files: Files): Promise<string | undefined> =>
    refuseStaleCopy(write(fs.mkdtempSync(join(root, 'copy-')), files), Object.keys(files), places).then(
      () => 'nothing',
      ({ message }: Error) => /a change of (.*) in /.exec(message)?.[1],
    );
  return { places, undoneBy };
}

it('an earlier copy is refused, also after it was edited or saved on Windows', async () => {
  const { undoneBy } = await machineWith(folder(), folder('quota: 4'), folder('quota: 8', 'second'));
  expect(await undoneBy(folder())).toBe('quota, root.password');
  expect(await undoneBy(folder('quota: 4\nzone: a', 'second'))).toBe('quota');
  expect(await undoneBy({ ...folder('quota: 8'), 'root.password': '\ufefffirst\r\n' })).toBe('root.password');
});

it('the current copy is accepted in any spelling, and so are new values', async () => {
  const { undoneBy } = await machineWith(folder(), folder('quota: 8', 'second'));
  expect(await undoneBy(folder('# a note\nquota: "8"', 'second'))).toBe('nothing');
  expect(await undoneBy(folder('quota: 16\nzone: a', 'third'))).toBe('nothing');
});

it('a setting of the first installation may be removed', async () => {
  const { undoneBy } = await machineWith(folder('await-migration: true'));
  expect(await undoneBy(folder())).toBe('nothing');
});

it('a change that was made in the installed folder is protected too', async () => {
  const { places, undoneBy } = await machineWith(folder());
  write(places.installed, folder('quota: 8'));
  expect(await undoneBy(folder())).toBe('quota');
});

it('replaced files count as earlier versions without a record', async () => {
  const { places, undoneBy } = await machineWith(folder('quota: 8'));
  write(join(places.replaced, 'some-time', places.installed), folder());
  expect(await undoneBy(folder())).toBe('quota');
});

it('the last copy repairs a damaged installation', async () => {
  const { places, undoneBy } = await machineWith(folder());
  write(places.installed, { 'understudy.yaml': 'machines: [10.0.0.1]\n', 'root.password': '' });
  expect(await undoneBy(folder())).toBe('nothing');
});
