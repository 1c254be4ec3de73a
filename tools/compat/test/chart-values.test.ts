/** What the chart makes of values, without a cluster. `e2e/chart.long.test.ts` installs it. */
import { spawnSync } from 'node:child_process';
import { devNull } from 'node:os';
import { lacks } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { deployPath } from '../src/deploy-files.js';

function helm(command: readonly string[], settings: string): { status: number | null; stdout: string; stderr: string } {
  const args = [...command, deployPath('helm/understudy'), ...(settings === '' ? [] : [`--set=${settings}`])];
  return spawnSync('helm', args, { encoding: 'utf8', env: { ...process.env, KUBECONFIG: devNull } });
}

function render(settings = '', release = 'store') {
  const { status, stdout, stderr } = helm(['template', release], settings);
  expect(status, stderr).toBe(0);
  return parseAllDocuments(stdout).map((document) => document.toJS());
}

const podOf = (settings = '') => render(settings).find(({ kind }) => kind === 'StatefulSet').spec.template;

describe.skipIf(lacks('helm'))('the chart', () => {
  it('passes the strict lint', () => {
    const { status, stdout } = helm(['lint', '--strict'], 'podMonitor.enabled=true');
    expect(status, stdout).toBe(0);
  });

  it('has no workload but the StatefulSet, and no hook', () => {
    const objects = render();
    const kinds = ['PodDisruptionBudget', 'Role', 'RoleBinding', 'Secret', 'Service', 'ServiceAccount', 'StatefulSet'];
    expect([...new Set(objects.map(({ kind }) => kind))].sort()).toEqual(kinds);
    expect(JSON.stringify(objects)).not.toMatch(/helm\.sh\/hook|lifecycle|initContainers/);
  });

  it('has the same pods for any number of replicas', () => {
    expect(podOf('replicas=7')).toEqual(podOf('replicas=1'));
  });

  it('makes no secret if it is given all three', () => {
    const objects = render('tls.existingSecret=a,auth.existingSecret=b,clusterSecret.existingSecret=c');
    expect(objects.filter(({ kind }) => kind === 'Secret')).toEqual([]);
  });

  it('keeps the names of the longest release within the limits of Kubernetes', () => {
    for (const { kind, metadata } of render('', 'x'.repeat(53))) {
      expect(metadata.name.length).toBeLessThanOrEqual(kind === 'StatefulSet' ? 52 : 63);
    }
  });

  it.each([
    ['512Mi', 256],
    ['1.5Gi', 768],
    ['2G', 953],
  ])('gives a pod of %s a heap of %i MiB', (limit, mib) => {
    const { env } = podOf(`resources.limits.memory=${limit}`).spec.containers[0];
    expect(env).toContainEqual({ name: 'NODE_OPTIONS', value: expect.stringMatching(`old-space-size=${mib}$`) });
  });

  it.each([
    ['replica=5', 'replica'],
    ['replicas=-1', 'replicas'],
    ['voters=4', 'voters'],
    ['resources.limits.memory=256Mi', 'a pod needs 512Mi or more'],
    ['resources.limits.memory=null', 'memory'],
    ['tls.enabled=false,tls.clientCertificates=true', 'need tls.enabled'],
    ['policy.activeSize=5', 'follows from replicas'],
    ['backup.restore=always', 'backup.restore needs backup.url'],
    ['backup.url=file:///backups', 'needs backup.existingClaim'],
  ])('refuses %s, and names the cause', (settings, cause) => {
    const { status, stderr } = helm(['template', 'store'], settings);
    expect([status, stderr]).toEqual([1, expect.stringContaining(cause)]);
  });
});
