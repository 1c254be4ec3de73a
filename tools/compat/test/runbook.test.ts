/** What the runbook checks before it stops a pod, against a stand-in for kubectl. The lab runs it on Kubernetes. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { lacks } from '@understudy/testbed';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CHART } from './render-chart.js';

/** Shell commands, by a part of kubectl's arguments. The first match counts; any other call succeeds silently. */
type Answers = Readonly<Record<string, string>>;

const print = (value: object): string => `echo '${JSON.stringify(value)}'`;
const pods = (phase: string, metadata = {}): string =>
  print({ items: [{ metadata: { name: 'db-0', ...metadata }, spec: { nodeName: 'a' }, status: { phase } }] });
const nodes = (status: string): string =>
  print({ items: [{ metadata: { name: 'a' }, status: { conditions: [{ type: 'Ready', status }] } }] });

const USUAL: Answers = {
  '{.spec.replicas}': 'echo 0',
  'get statefulset': print({
    metadata: { namespace: 'shop', annotations: { 'understudy/peer-urls': 'http://*.db-peers.shop' } },
    spec: { replicas: 1, selector: { matchLabels: {} }, template: { spec: { containers: [{ args: [], env: [] }] } } },
  }),
  'get pods': pods('Running'),
  'get nodes': nodes('True'),
  'get pvc': print({ items: [{ metadata: { name: 'data-db-0' } }] }),
  'create --filename': 'cat',
  'recover --help': 'echo "  --bump-revision <count>  --discard-backed-up-writes "',
};

function runbook(args: string, answers: Answers = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'runbook-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const cases = Object.entries({ ...USUAL, ...answers }).map(([part, command]) => `*'${part}'*) ${command} ;;`);
  const script = ['#!/bin/sh', 'echo "$*" >>"$0.log"', 'case "$*" in', ...cases, 'esac'];
  writeFileSync(join(directory, 'kubectl'), script.join('\n'), { mode: 0o755 });
  const env = { PATH: directory + delimiter + process.env['PATH'] };
  const result = spawnSync(join(CHART, 'runbook.sh'), ['--yes', ...args.split(' ')], { env, encoding: 'utf8' });
  return { ...result, calls: readFileSync(join(directory, 'kubectl.log'), 'utf8') };
}

describe.skipIf(lacks('jq'))('the runbook', { tags: ['slow'] }, () => {
  const overdue = pods('Running', { deletionTimestamp: '2020-01-01T00:00:00Z' });

  it.each<[string, string, Answers]>([
    ['recover db', 'choose another with --survivor', { 'get pods': pods('Pending'), '--timeout=1m': 'false' }],
    ['recover db', 'the pod was refused', { 'create --filename': 'false' }],
    ['recover db -- --bump', 'has no flag --bump', {}],
    ['recover db', 'would issue lost revisions again', { 'recover --help': 'true' }],
    ['restore db', 'lack these permissions: create pvc', { 'create pvc': 'false' }],
    ['restore db', 'cannot be stopped: db-0 (a)', { 'get nodes': nodes('Unknown') }],
    ['erase db', 'cannot be stopped: db-0 (a)', { 'get nodes': 'false', 'get pods': overdue }],
  ])('stops no pod if "%s" fails with "%s"', (args, error, answers) => {
    const { stderr, calls } = runbook(args, answers);
    expect(stderr).toContain(error);
    expect(calls).not.toContain('--replicas=0');
  });

  it('deletes no claim if the recovery is refused, and names the restore', () => {
    const claims = print({ items: [0, 1].map((ordinal) => ({ metadata: { name: `data-db-${ordinal}` } })) });
    const { status, stderr, calls } = runbook('recover db --survivor=0', { 'get pvc': claims, 'data --yes': 'false' });
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining('runbook.sh restore db') });
    expect(calls).not.toMatch(/shop delete pvc/);
  });

  it('leaves the revision to ctl, and passes a flag that keeps it', () => {
    expect(runbook('recover db --survivor=0').calls).toContain('data --yes\n');
    expect(runbook('recover db --survivor=0 -- --bump-revision 0').calls).toContain('--yes --bump-revision 0\n');
  });
});
