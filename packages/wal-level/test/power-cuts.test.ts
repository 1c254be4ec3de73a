/** A whole directory loses its power at each step of its work. No sync of its LevelDB covers an earlier batch. */
import { completed, MemoryDisk, MemoryFiles, MemoryMedium } from '@understudy/store/testing';
import { describe, expect, test } from 'vitest';
import { type Scheduler, type WalEngine, WalLevel, type WalLevelOptions } from '../src/index.js';
import { entryKey } from '../src/records/keys.js';
import { appendOf, entriesFrom, MEMBER, writeOf } from './memory-log.js';
import { append, compact, ENGINES, readWholeLog } from './wal-directory.js';

const directory = '/wal';
/** More than one step of a copy. */
const ENTRIES = 600;
const scheduler: Scheduler = { now: () => 0, defer: (task) => queueMicrotask(task), after: () => () => {} };

type Open = (options?: WalLevelOptions) => Promise<WalLevel>;

/** Does `work` until the power fails, after `steps` operations of the disk or at its end. True if it got that far. */
async function run(files: MemoryFiles, work: (open: Open) => Promise<unknown>, steps = Number.POSITIVE_INFINITY) {
  const finished = await new Promise<boolean>((resolve, reject) => {
    let left = steps;
    const dispatch = (task: () => void): void =>
      queueMicrotask(() => {
        const level = files.get(`${directory}/log`);
        if (level instanceof MemoryMedium) level.changeLog();
        if (left-- > 0) task();
        else resolve(false);
      });
    const disk = new MemoryDisk({ files, dispatch });
    const open: Open = (options) => WalLevel.open({ directory, disk, scheduler }, { identity: MEMBER, ...options });
    work(open).then(() => {
      left = 0;
      resolve(true);
    }, reject);
  });
  files.crash((count) => count >> 1);
  return finished;
}

/** Calls `check` with what is left of `before` after a power cut at each step of `work`. */
async function atEachStep(
  before: MemoryFiles,
  work: (open: Open) => Promise<unknown>,
  check: (open: Open, files: MemoryFiles) => Promise<void>,
): Promise<void> {
  for (let steps = 0, finished = false; !finished; steps++) {
    const files = before.clone();
    finished = await run(files, work, steps);
    await run(files, (open) => check(open, files));
  }
}

async function filled(engine: WalEngine): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  await run(files, async (open) => {
    const log = await open({ engine });
    await append(log, appendOf(1, ENTRIES));
    await completed((done) => log.close(done));
  });
  return files;
}

const bytesOf = (entries: readonly { data: Uint8Array }[]): string =>
  Buffer.concat(entries.map(({ data }) => data)).toString('hex');

describe.each(ENGINES)('a power cut at any step, with %s,', (engine) => {
  test('of the first start, of appends and of compactions loses nothing that was acknowledged', async () => {
    let acknowledged = 0;
    const work = async (open: Open): Promise<void> => {
      const log = await open({ engine, reclaimStepEntries: 16 });
      while (acknowledged < 120) {
        await append(log, appendOf(acknowledged + 1, 40));
        acknowledged += 40;
        await compact(log, acknowledged - 5);
      }
    };
    await atEachStep(new MemoryFiles(), work, async (open) => {
      const log = await open({ engine });
      expect([log.engine, log.recovering]).toEqual([engine, null]);
      expect(log.lastIndex()).toBeGreaterThanOrEqual(acknowledged);
      const expected = entriesFrom(log.firstIndex(), log.lastIndex() - log.firstIndex() + 1);
      expect(bytesOf(await readWholeLog(log))).toBe(bytesOf(expected));
      acknowledged = 0;
    });
  });

  test('during a conversion to that engine leaves the whole log, which can be converted again', {
    tags: 'campaign',
  }, async () => {
    const convert = { engine, convert: true };
    const before = await filled(engine === 'level' ? 'segments' : 'level');
    const engines = new Set<WalEngine>();
    await atEachStep(
      before,
      (open) => open(convert),
      async (open, files) => {
        for (const options of [{}, convert]) {
          const log = await open(options);
          engines.add(log.engine);
          expect(log.verdict).toBe('clean');
          expect(bytesOf(await readWholeLog(log))).toBe(bytesOf(entriesFrom(1, ENTRIES)));
          await completed((done) => log.close(done));
        }
        const folders = files.names(directory).filter((name) => name.startsWith('segments'));
        expect(folders).toEqual(engine === 'level' ? [] : ['segments']);
      },
    );
    expect(engines.size).toBe(2);
  });
});

test('a power cut at any step loses no large entry, in segments that began empty or are reused', {
  tags: 'campaign',
}, async () => {
  const entries = entriesFrom(1, 24, 1, 450_000);
  const seen = { empty: false, spare: false };
  let acknowledged = 0;
  const work = async (open: Open): Promise<void> => {
    const log = await open({ engine: 'segments' });
    for (const entry of entries) {
      await append(log, writeOf({ entries: [entry], hardState: { term: 1, vote: 0, commit: entry.index } }));
      acknowledged = entry.index;
      if (acknowledged % 6 === 0) await compact(log, acknowledged - 1);
    }
  };
  await atEachStep(new MemoryFiles(), work, async (open, files) => {
    const disk = new MemoryDisk({ files });
    for (const name of await disk.list(`${directory}/segments`)) {
      seen.spare ||= name.startsWith('spare');
      seen.empty ||= (await disk.read(`${directory}/segments/${name}`))?.length === 0;
    }
    const log = await open({ engine: 'segments' });
    expect(log.recovering).toBeNull();
    expect(log.lastIndex()).toBeGreaterThanOrEqual(acknowledged);
    // The log goes on behind a torn frame.
    const lastIndex = Math.min(log.lastIndex() + 1, entries.length);
    await append(
      log,
      writeOf({
        entries: entries.slice(log.lastIndex(), lastIndex),
        hardState: { term: 1, vote: 0, commit: lastIndex },
      }),
    );
    await completed((done) => log.close(done));
    const found = await readWholeLog(await open());
    expect(found.at(-1)?.index).toBe(lastIndex);
    expect(found.every(({ index, data }) => Buffer.compare(data, entries[index - 1]?.data as Uint8Array) === 0)).toBe(
      true,
    );
    acknowledged = 0;
  });
  expect(seen).toEqual({ empty: true, spare: true });
});

test('the entries that a recovery has deleted from LevelDB do not come back after a power cut', async () => {
  const files = await filled('level');
  (files.get(`${directory}/log`) as MemoryMedium).damage(entryKey(11), null);
  await run(files, async (open) => append(await open({ recover: true }), appendOf(11, 2, 2)));
  await run(files, async (open) => {
    const log = await open();
    expect([log.verdict, log.lastIndex(), log.recovering?.highWaterIndex]).toEqual(['clean', 12, ENTRIES]);
  });
});
