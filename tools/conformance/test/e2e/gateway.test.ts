/** The JSON gateway against that of a real etcd: the same requests to both, the answers equal byte by byte. */
import { lacks, TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { differenceFrom, type Release } from '../../src/gateway/differences.js';
import { EXCHANGES, type Exchange } from '../../src/gateway/exchanges.js';
import { type Answer, asOf, normalised, play } from '../../src/gateway/play.js';

const title = ({ method = 'POST', path, body }: Exchange): string => `${method} ${path} ${body.slice(0, 80)}`;

describe.skipIf(lacks('etcd'))('the JSON gateway answers as a real etcd does', () => {
  let clusters: TestCluster[] = [];
  let release: Release;
  let equalAnswers = 0;

  beforeAll(async () => {
    clusters = await Promise.all([
      TestCluster.start({ kind: 'etcd', voters: 1 }),
      TestCluster.start({ kind: 'understudy', voters: 1 }),
    ]);
    const version = await fetch(`${clusters[0]?.endpoints[0]}/version`);
    const { etcdserver } = (await version.json()) as { etcdserver: string };
    release = etcdserver.startsWith('3.4.') ? '3.4' : '3.7';
  }, 180_000);

  afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

  // In order, since each request depends on the state that the earlier ones have left.
  test.for(EXCHANGES.map((exchange) => [title(exchange), exchange] as const))('%s', async ([, exchange], { skip }) => {
    skip(exchange.release !== undefined && exchange.release !== release, `it is for etcd ${exchange.release}`);
    const answers = clusters.map(({ endpoints: [endpoint] }) => play(endpoint as string, exchange));
    const [expected, actual] = (await Promise.all(answers)).map((answer) => asOf(release, normalised(answer))) as [
      Answer,
      Answer,
    ];
    const difference = differenceFrom(release, exchange.differs);
    if (difference === undefined) {
      expect(actual).toEqual(expected);
      equalAnswers += 1;
      return;
    }
    // A difference that no longer exists must be removed from the list.
    expect(actual).not.toEqual(expected);
    for (const part of difference.same) expect(partOf(actual, part)).toEqual(partOf(expected, part));
  });

  test('at least 60 of those answers were equal to the last byte', () => {
    expect(equalAnswers).toBeGreaterThanOrEqual(60);
  });
});

function partOf(answer: Answer, part: 'status' | 'contentType' | 'code'): unknown {
  return part === 'code' ? (JSON.parse(answer.body) as { code: number }).code : answer[part];
}
