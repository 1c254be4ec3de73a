/**
 * A real Prometheus scrapes three voters and a standby, and evaluates the rules of `deploy/` without their waiting times.
 * The tests are the steps of one story, in which the cluster gets worse.
 */
import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Authority, freePorts, lacks, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { deployText, ROOT } from '../../src/deploy-files.js';
import { Prometheus } from '../../src/prometheus.js';

const JOB = 'understudy-test';
const RULES = deployText('prometheus/alerts.yml');
const PATIENCE = { timeout: 60_000, interval: 500 };
/** These depend on how busy the machine of the test is. */
const OF_LOAD = /Slow|EventLoop|Elections/;

interface Dashboard {
  readonly panels: readonly { readonly targets?: readonly { readonly expr: string }[] }[];
}

describe.skipIf(lacks('prometheus', 'promtool', 'openssl'))('with a real Prometheus', () => {
  let cluster: TestCluster;
  let prometheus: Prometheus;
  let authority: Authority;
  let standby: TestMember;
  let targets: string[];

  beforeAll(async () => {
    cluster = await TestCluster.prepare({ flags: ['--policy=learnerStall=1s', '--metrics=extensive'] });
    standby = await cluster.prepareMachine('standby');
    authority = new Authority(cluster.directory);
    const { certFile, keyFile } = authority.sign('server', 'server', { days: 90 });
    const ports = await freePorts(8);
    targets = ports.slice(4).map((port) => `127.0.0.1:${port}`);
    for (const [index, member] of cluster.members.entries()) {
      const urls = `http://${targets[index]},https://127.0.0.1:${ports[index]}`;
      const backups = `--backup-url=file://${cluster.directory}/backups`;
      member.process.start([
        `--listen-metrics-urls=${urls}`,
        `--cert-file=${certFile}`,
        `--key-file=${keyFile}`,
        backups,
      ]);
    }
    await Promise.all(cluster.members.map(({ process }, index) => process.answers(`http://${targets[index]}/readyz`)));
    const rules = RULES.replace(/^ +for: .*\n/gm, '');
    prometheus = await Prometheus.start({ directory: cluster.directory, job: JOB, targets, rules });
  });

  afterAll(async () => {
    await prometheus?.stop();
    await cluster?.stop();
  });

  async function post(member: TestMember, path: string, body: object): Promise<Response> {
    const signal = AbortSignal.timeout(20_000);
    return fetch(`${member.clientUrl}${path}`, { method: 'POST', body: JSON.stringify(body), signal });
  }

  function ctl(...args: string[]): void {
    const command = [join(ROOT, 'apps/ctl/bin/understudyctl.js'), `--endpoints=${cluster.endpoints[0]}`, ...args];
    const { status, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
    expect(status, stderr).toBe(0);
  }

  const put = (member: TestMember): Promise<Response> => post(member, '/v3/kv/put', { key: 'YQ==', value: 'Yg==' });
  const values = async (query: string): Promise<number[]> => (await prometheus.query(query)).map(({ value }) => value);
  const hasData = (query: string) => waitUntil(query, async () => (await values(query)).length > 0, undefined, 500);

  /** From the member itself: what Prometheus has may be older than the last election. */
  async function leaderChanges(member: TestMember): Promise<number> {
    const text = await (await fetch(`http://${targets[cluster.members.indexOf(member)]}/metrics`)).text();
    return Number(/^etcd_server_leader_changes_seen_total (\d+)$/m.exec(text)?.[1]);
  }

  async function firing(): Promise<string[]> {
    const alerts = await prometheus.query('group by (alertname) (ALERTS{alertstate="firing"})');
    const names = alerts.map(({ labels }) => String(labels['alertname']).replace('Understudy', ''));
    return names.filter((name) => !OF_LOAD.test(name)).sort();
  }

  it('a healthy cluster has no alert', async () => {
    await hasData('sum(up) == 4 and on () understudy_ladder_standbys{state="ready"} == 1');
    await expect.poll(() => values('understudy_ladder_slack'), PATIENCE).toEqual([1]);
    await expect.poll(firing, PATIENCE).toEqual([]);
  });

  it("promtool objects only to names that are etcd's or usual for Node", async () => {
    for (const target of [targets[0], targets[3]]) {
      const input = await (await fetch(`http://${target}/metrics`)).text();
      const { stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], { input, encoding: 'utf8' });
      expect(input).toContain('understudy_heap_limit_bytes');
      expect(`${stdout}${stderr}`.split('\n').filter((line) => !/^(etcd_|nodejs_|$)/.test(line))).toEqual([]);
    }
  });

  it('members and standbys report the certificate that they use, not a file that they cannot use', async () => {
    const { certFile } = authority.sign('server', 'server', { days: 7 });
    const end = Date.parse(new X509Certificate(readFileSync(certFile)).validTo) / 1000;
    const ends = () => values('understudy_certificate_expiry_timestamp_seconds{flag="cert-file"}');
    await expect.poll(ends, PATIENCE).toEqual([end, end, end, end]);
    await expect.poll(firing, PATIENCE).toEqual(['CertificateExpiresSoon']);
    writeFileSync(certFile, 'no certificate');
    await waitUntil('the file is refused', () => standby.process.output.includes('no certificate'));
    expect(await (await fetch(`http://${targets[3]}/metrics`)).text()).toContain(`{flag="cert-file"} ${end}`);
    authority.sign('server', 'server', { days: 90 });
    await expect.poll(firing, PATIENCE).toEqual([]);
  });

  it('a learner that never starts and a pause are reported', async () => {
    ctl('member', 'add', 'absent', '--learner', `--peer-urls=http://127.0.0.1:${await freePorts(1)}`);
    await expect.poll(firing, PATIENCE).toEqual(['LadderAlarm']);
    ctl('pause');
    await expect.poll(firing, PATIENCE).toEqual(['AutomationPaused', 'LadderAlarm']);
  });

  it('each query of the dashboard returns data', async () => {
    const { panels } = JSON.parse(deployText('grafana/dashboard.json')) as Dashboard;
    const queries = panels.flatMap((panel) => panel.targets ?? []).map(({ expr }) => expr);
    expect(queries).not.toEqual([]);
    const empty = async (): Promise<string[]> => {
      await put(cluster.member('n1'));
      const filled = queries.map((query) => query.replaceAll('$job', JOB).replaceAll('$__rate_interval', '1m'));
      const results = await Promise.all(filled.map(values));
      return filled.filter((_, index) => results[index]?.length === 0);
    };
    await expect.poll(empty, PATIENCE).toEqual([]);
    console.info(`all ${queries.length} queries of the dashboard return data`);
  });

  it("each series of etcd's rules exists, with the labels by which they select, group and divide", async () => {
    await put(cluster.member('n1'));
    const quantile = (name: string, labels = '') => `histogram_quantile(1, ${name}_seconds_bucket{${labels}})`;
    const queries = [
      'etcd_server_has_leader and etcd_server_leader_changes_seen_total and etcd_server_proposals_failed_total',
      'etcd_mvcc_db_total_size_in_use_in_bytes / etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0',
      'grpc_server_handled_total{grpc_type="unary", grpc_method="Put", grpc_code="OK"}',
      quantile('grpc_server_handling', 'grpc_type="unary", grpc_method="Put"'),
      quantile('etcd_network_peer_round_trip_time', 'To!=""'),
      quantile('etcd_disk_wal_fsync_duration'),
      quantile('etcd_disk_backend_commit_duration'),
    ];
    for (const query of queries) await hasData(query);
    // Their thresholds are up to a second, and no quantile is above the highest bound of its histogram.
    const histograms =
      'grpc_server_handling|etcd_network_peer_round_trip_time|etcd_disk_(wal_fsync|backend_commit)_duration';
    const aboveASecond = 'le=~"[2-9]([.].*)?"';
    const wide = `count by (__name__) ({__name__=~"(${histograms})_seconds_bucket", ${aboveASecond}})`;
    expect(await values(wide)).toHaveLength(4);
  });

  it('each series that the rules select exists', async () => {
    const { id } = await cluster.status(cluster.member('n1'));
    const alarms = (action: string) =>
      Promise.all(
        ['NOSPACE', 'CORRUPT'].map((alarm) =>
          post(cluster.member('n1'), '/v3/maintenance/alarm', { action, alarm, memberID: id }),
        ),
      );
    await alarms('ACTIVATE');
    const selectors = new Set(RULES.match(/\w+\{job[^}]*\}/g));
    expect(selectors.size).toBeGreaterThan(20);
    // A problem has a series only while it lasts. `alert-rules.test.ts` checks the codes.
    for (const selector of selectors) await hasData(selector.replace(/\bcode=~?"[^"]*"/, 'code!=""'));
    await expect.poll(firing, PATIENCE).toEqual(expect.arrayContaining(['KeysDiffer', 'WritesRefused']));
    await alarms('DEACTIVATE');
  });

  it('a lost standby is reported', async () => {
    await standby.process.end('SIGKILL');
    await expect
      .poll(firing, PATIENCE)
      .toEqual(expect.arrayContaining(['MachineDown', 'NoStandbyLeft', 'StandbyLost']));
  });

  it("a lost leader ends the failure tolerance, and moves the counters of etcd's rules", async () => {
    const leader = await cluster.leader();
    const others = cluster.members.filter((member) => member.process.running && member !== leader);
    const before = await Promise.all(others.map(leaderChanges));
    const id = BigInt((await cluster.status(leader)).id).toString(16);
    await leader.process.end('SIGKILL');
    await expect.poll(firing, PATIENCE).toContain('NoFailureTolerance');
    await hasData(`rate(etcd_network_peer_sent_failures_total{To=~"0*${id}"}[5s]) > 1`);
    const grown = async () => (await Promise.all(others.map(leaderChanges))).map((now, at) => now > Number(before[at]));
    await expect.poll(grown, PATIENCE).toEqual([true, true]);
  });

  it("a lost quorum is reported, and moves the counters of etcd's rules", async () => {
    const leader = await cluster.leader();
    await cluster.members.find((member) => member.process.running && member !== leader)?.process.end('SIGKILL');
    const changes = await leaderChanges(leader);
    expect((await put(leader)).ok).toBe(false);
    await expect.poll(firing, PATIENCE).toContain('NoLeader');
    await hasData('etcd_server_has_leader == 0');
    // The time without a leader is no change.
    expect(await leaderChanges(leader)).toBe(changes);
    await hasData('rate(etcd_server_proposals_failed_total[1m]) > 0');
    await hasData('grpc_server_handled_total{grpc_method="Put", grpc_code=~"Unavailable|DeadlineExceeded"}');
    await hasData('grpc_server_handling_seconds_sum{grpc_method="Put", grpc_type="unary"} > 0.15');
  });
});
