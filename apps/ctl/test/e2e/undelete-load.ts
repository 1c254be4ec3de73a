// A program for a machine with a cluster folder: under writers, it deletes a tenth of so many keys, compacts, and has ctl
// bring them back. It checks every key and every revision, and prints what ctl has used.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Client, op } from '@understudy/client';

const [ctlPath = '', count] = process.argv.slice(2);
const KEYS = Number(count);
const JOBS = KEYS / 10;
const TXN_KEYS = 100;
const WRITERS = 4;
const WRITE_PAUSE_MS = 10;
/** Makes a process print the peak of its resident memory, in KiB. */
const MEASURE = `--import=data:text/javascript,process.on('exit',()=>console.error(process.resourceUsage().maxRSS))`;

const client = new Client(
  {
    endpoints: [1, 2, 3].map((n) => `https://10.0.0.${n}:2379`),
    tls: { ca: readFileSync('cluster/ca.crt', 'utf8') },
    auth: { user: 'root', password: readFileSync('cluster/root.password', 'utf8').trim() },
  },
  { timeoutMs: 120_000 },
);

const keyAt = (at: number): string => `${at < JOBS ? 'jobs' : 'other'}/${String(at).padStart(8, '0')}`;
const firstValue = (key: string): string => createHash('sha512').update(key).digest('hex');
const ctl = (...words: string[]) =>
  promisify(execFile)(process.execPath, [MEASURE, ctlPath, '--cluster-dir=cluster', ...words], { maxBuffer: 2 ** 30 });

/** By key, the last put of the writers; null if the key was deleted since. */
const written = new Map<string, { value: string; revision: number } | null>();
let isWriting = true;
let writes = 0;

async function fill(): Promise<number> {
  let next = 0;
  const filler = async (): Promise<void> => {
    while (next < KEYS) {
      const keys = Array.from({ length: Math.min(TXN_KEYS, KEYS - next) }, () => keyAt(next++));
      await client.txn({ success: keys.map((key) => op.put(key, firstValue(key))) });
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, filler));
  return (await client.get('any')).header.revision;
}

async function write(key: string): Promise<void> {
  const value = `newer ${writes++}`;
  written.set(key, { value, revision: (await client.put(key, value)).header.revision });
}

/** Each writer has keys of its own. Once `mayWriteJobs`, half of its puts are to jobs, spread over their range. */
async function writer(id: number, mayWriteJobs: () => boolean): Promise<void> {
  for (let round = 0; isWriting; round++) {
    const [first, size] = round % 2 === 0 && mayWriteJobs() ? [0, JOBS] : [JOBS, KEYS - JOBS];
    await write(keyAt(first + ((round * 7919) % Math.floor(size / WRITERS)) * WRITERS + id));
    await sleep(WRITE_PAUSE_MS);
  }
}

async function checkKeys(filledRevision: number, deleteRevision: number): Promise<void> {
  let at = 0;
  const skipConsumed = (): void => {
    while (written.get(keyAt(at)) === null) at++;
  };
  for (const prefix of ['jobs/', 'other/']) {
    for await (const kv of client.scan({ prefix })) {
      skipConsumed();
      const key = keyAt(at++);
      const newer = written.get(key);
      assert.deepEqual([kv.keyText(), kv.text()], [key, newer?.value ?? firstValue(key)]);
      if (newer) assert.equal(kv.modRevision, newer.revision, key);
      else assert(prefix === 'jobs/' ? kv.modRevision > deleteRevision : kv.modRevision <= filledRevision, key);
    }
  }
  assert.equal(at, KEYS);
}

const filledRevision = await fill();
// As after half a day, the old values are in a full backup with all other keys.
await ctl('backup', 'now');
let mayWriteJobs = false;
const writers = Array.from({ length: WRITERS }, (_, id) => writer(id, () => mayWriteJobs));

const { deleted, header } = await client.delete({ prefix: 'jobs/' });
assert.equal(deleted, JOBS);
for (let at = 0; at < JOBS; at += JOBS / 100) {
  await write(keyAt(at));
  await client.delete(keyAt(at));
  written.set(keyAt(at), null);
}
mayWriteJobs = true;
await client.compact((await client.get('any')).header.revision, { physical: true });

const [beganMs, writesBefore] = [performance.now(), writes];
const { stdout, stderr } = await ctl('undelete', 'jobs/', '--prefix', `--rev=${header.revision - 1}`);
const seconds = (performance.now() - beganMs) / 1000;
const meanwhile = writes - writesBefore;
isWriting = false;
await Promise.all(writers);
await checkKeys(filledRevision, header.revision);
await client.close();

const progress = stderr.trimEnd().split('\n');
const peakMiB = Math.round(Number(progress.pop()) / 1024);
console.log([...progress, stdout.trimEnd().split('\n').at(-1)].join('\n'));
console.log(`${JOBS} of ${KEYS} keys: ${seconds.toFixed(1)} s, ${peakMiB} MiB at most, ${meanwhile} puts meanwhile`);
