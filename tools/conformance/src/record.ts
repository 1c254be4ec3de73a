/**
 * Plays transcripts against a real etcd and records its output: `record transcripts/kv.txt ...`. Only this tool writes
 * the expected output, never a person.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { withRecordedEtcd, withRecordedEtcdctl } from './etcdctl/recorded-etcd.js';
import { play } from './etcdctl/session.js';
import { parseTranscript, printTranscript, type Step } from './etcdctl/transcript.js';

const files = process.argv.slice(2);
if (files.length === 0) {
  console.error('usage: record <transcript> ...');
  process.exitCode = 2;
}
for (const file of files) {
  const transcript = parseTranscript(await readFile(file, 'utf8'));
  const played: Step[] = [];
  const onStep = (_expected: Step, actual: Step): void => void played.push(actual);
  try {
    const recorded = await withRecordedEtcdctl(() =>
      withRecordedEtcd(() => play(transcript, { kind: 'etcd', onStep })),
    );
    await writeFile(file, printTranscript(recorded));
    console.log(`recorded ${file}`);
  } catch (error) {
    console.error(`${printTranscript({ ...transcript, steps: played })}\n${file}: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}
