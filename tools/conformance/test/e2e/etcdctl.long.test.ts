/** The transcripts that take minutes. */
import { TARGET } from '@understudy/testbed';
import { describe, test } from 'vitest';
import { lacksRecordedEtcdctl, withRecordedEtcdctl } from '../../src/etcdctl/recorded-etcd.js';
import { readTranscripts } from '../../src/etcdctl/transcripts.js';
import { compare } from '../compare.js';

describe.skipIf(lacksRecordedEtcdctl())(`etcdctl against ${TARGET} prints what it prints against etcd`, () => {
  test.each(readTranscripts('long'))('%s', { timeout: 400_000 }, (_name, transcript) =>
    withRecordedEtcdctl(() => compare(transcript)),
  );
});
