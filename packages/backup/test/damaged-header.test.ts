import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { newArchive, restored, TestMember } from './member.js';

test('damage in any field of a header makes the restore use another chain', async () => {
  const archive = await newArchive();
  const member = await TestMember.open();
  const maker = await member.backUp(archive);
  const revision = member.put('a', 'b');
  const { name } = await maker.fullNow();
  await maker.close();
  const path = join(archive.folder, name);
  const intact = await readFile(path);
  for (const at of [0, 7, 10, 31, 32]) {
    await writeFile(path, intact.with(at, intact.readUInt8(at) ^ 64));
    const { lines, warnings } = await restored(archive);
    expect(lines).toEqual(member.states.get(revision));
    expect(warnings).toContainEqual(expect.stringContaining(name));
  }
});
