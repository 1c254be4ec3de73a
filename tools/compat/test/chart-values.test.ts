/** What the chart renders from values and from what is installed. `e2e/chart.long.test.ts` installs it. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CHART, helm, type Manifest, type RenderOptions, render } from './render-chart.js';

const OWN_SECRETS = 'tls.existingSecret=a,auth.existingSecret=b,clusterSecret.existingSecret=c';

const install = (settings = '', options: RenderOptions = {}) => render(settings, { installed: [], ...options });
const allOf = (objects: Manifest[], wanted: string) => objects.filter(({ kind }) => kind === wanted);
const named = (objects: Manifest[], name: string) => objects.find(({ metadata }) => metadata.name === name);
const setOf = (objects: Manifest[]) => allOf(objects, 'StatefulSet')[0];
const podOf = (objects: Manifest[]) => setOf(objects).spec.template;
const containerOf = (objects: Manifest[]) => podOf(objects).spec.containers[0];
const storageFlags = (objects: Manifest[]) =>
  containerOf(objects).args.filter((arg: string) => /compaction|quota/.test(arg));
const storageDefaults = (objects: Manifest[]) =>
  containerOf(objects).env.flatMap(({ name, value }: Manifest) => (name.includes('_STATEFULSET_') ? value : []));
const object = (kind: string, name: string, rest = {}) => ({ apiVersion: 'v1', kind, metadata: { name }, ...rest });
const afterUninstall = (objects: Manifest[]) => [
  ...objects.filter(({ metadata }) => metadata.annotations?.['helm.sh/resource-policy'] === 'keep'),
  object('PersistentVolumeClaim', 'data-understudy-1'),
];

/** The objects with their pods, and with a cluster record if there is one. */
function running(objects: Manifest[], down: readonly number[] = [], record?: object): Manifest[] {
  const pods = Array.from({ length: setOf(objects).spec.replicas }, (_, ordinal) => {
    const conditions = [{ type: 'Ready', status: down.includes(ordinal) ? 'False' : 'True' }];
    return object('Pod', `understudy-${ordinal}`, { spec: podOf(objects).spec, status: { conditions } });
  });
  const data = { namespace: 'default', voters: '0,1,2', failureTolerance: '1', ...record };
  return [...objects, ...pods, ...(record ? [object('ConfigMap', 'understudy-cluster', { data })] : [])];
}

describe.skipIf(lacks('helm'))('the chart', { tags: ['slow'] }, () => {
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'chart-'));
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  /** Unpacks the chart of that commit of 0.1.0. What it has installed must stay usable. */
  function storedChart(commit: string): string {
    const chart = mkdtempSync(join(directory, 'stored-'));
    execFileSync('tar', ['-xzf', fileURLToPath(new URL(`charts/${commit}.tar.gz`, import.meta.url))], { cwd: chart });
    return chart;
  }

  function parentOf(chart: string, aliases: readonly string[]): string {
    const parent = mkdtempSync(join(directory, 'parent-'));
    const dependencies = aliases.map((alias) => ({
      name: 'understudy',
      version: '*',
      alias,
      condition: `${alias}.enabled`,
    }));
    cpSync(chart, join(parent, 'charts/understudy'), { recursive: true });
    writeFileSync(
      join(parent, 'Chart.yaml'),
      JSON.stringify({ apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies }),
    );
    return parent;
  }

  it('passes the strict lint', async () => {
    expect(await helm('lint', '--strict', CHART, '--set=podMonitor.enabled=true')).toContain('0 chart(s) failed');
  });

  it('has no workload but the StatefulSet, no hook, and leaves the cluster record to the leader', async () => {
    const objects = await install();
    const kinds = 'PodDisruptionBudget Role RoleBinding Secret Service ServiceAccount StatefulSet';
    expect([...new Set(objects.map(({ kind }) => kind))].sort().join(' ')).toBe(kinds);
    expect(JSON.stringify(objects)).not.toMatch(/helm\.sh\/hook|lifecycle|initContainers/);
  });

  it('has the same pods for any number of replicas, and in any namespace', async () => {
    const other = await render(`${OWN_SECRETS},replicas=7`, { flags: ['--namespace=other'] });
    expect(podOf(other)).toEqual(podOf(await render(OWN_SECRETS)));
  });

  it.each(['x'.repeat(53), 'my.db'])('has valid names for the release %s', async (release) => {
    for (const { kind, metadata } of await install('', { release })) {
      expect(metadata.name).toMatch(kind === 'StatefulSet' ? /^[a-z-]{1,52}$/ : /^[a-z-]{1,63}$/);
    }
  });

  it.each([
    ['512Mi', 256, '512Mi'],
    ['1.5Gi', 768, '1Gi'],
    ['2G', 953, '1Gi'],
  ])('gives a pod of %s a heap of %i MiB and a request of %s', async (limit, mib, request) => {
    const { env, resources } = containerOf(await install(`resources.limits.memory=${limit}`));
    expect(env).toContainEqual({ name: 'NODE_OPTIONS', value: expect.stringMatching(`old-space-size=${mib}$`) });
    expect(resources.requests.memory).toBe(request);
  });

  it.each([
    ['100Mi', 2 ** 24],
    ['5Gi', 5 * 2 ** 28],
    ['1Ti', 2 ** 31],
  ])('offers a new store of %s compaction and a quota of %i, with and without lookup', async (size, bytes) => {
    const objects = await render(`persistence.size=${size}`);
    expect([storageFlags(objects), storageDefaults(objects)]).toEqual([[], ['1h', String(bytes)]]);
    expect(podOf(await install(`persistence.size=${size}`))).toEqual(podOf(objects));
  });

  it('prints numbers in full', async () => {
    const flags = ['--set-json=flags.auto-compaction-retention=1000000'];
    const objects = await install('', { flags });
    expect(storageFlags(objects)).toEqual(['--auto-compaction-retention=1000000']);
  });

  it('omits a flag or a policy setting that is null, but not one that is 0', async () => {
    const objects = await install('flags.quota-backend-bytes=null,flags.auto-compaction-retention=0,policy.typo=null');
    expect(storageFlags(objects)).toEqual(['--auto-compaction-retention=0']);
    expect(containerOf(objects).args).toContain('--policy=failoverAfter=60s');
  });

  it.each(['backup.keySecret=k', 'backup.allowUnencrypted=true', 'flags.backup-key-file=/vault/key'])(
    'makes backups with %s, and generates no key',
    async (setting) => {
      const objects = await install(`backup.url=s3://b/prod,${setting}`);
      expect(containerOf(objects).env).toContainEqual({ name: 'UNDERSTUDY_BACKUP_URL', value: 's3://b/prod' });
      expect(allOf(objects, 'Secret')).toHaveLength(allOf(await install(), 'Secret').length);
    },
  );

  it("restores another release's encrypted backups without writing there", async () => {
    const settings = 'backup.restore=always,backup.restoreUrl=s3://b/prod,backup.restoreTimeline=2,backup.keySecret=k';
    const { args, env } = containerOf(await install(settings));
    expect(args.join(' ')).toContain('restore=always --backup-restore-url=s3://b/prod --backup-restore-timeline=2');
    expect(JSON.stringify(env).match(/UNDERSTUDY_BACKUP\w+/g)).toEqual(['UNDERSTUDY_BACKUP_KEY_FILE']);
  });

  it.each(['shop', 'x'.repeat(53)])('keeps two aliases of the release %s apart', async (release) => {
    const objects = await install('locks.enabled=true', { release, chart: parentOf(CHART, ['locks', 'myConfig']) });
    expect(new Set(objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).size).toBe(objects.length);
    expect(new Set(allOf(objects, 'Service').map(({ spec }) => JSON.stringify(spec.selector))).size).toBe(2);
  });

  it.each([
    ['replica=5', 'replica'],
    ['replicas=-1', 'replicas'],
    ['voters=4', 'voters'],
    ['resources.limits.memory=256Mi', 'a pod needs 512Mi or more'],
    ['resources.limits.memory=null', 'memory'],
    ['replicas=0,persistence.whenScaled=Delete', 'would delete all data'],
    ['tls.enabled=false,tls.clientCertificates=true', 'need tls.enabled'],
    ['auth.enabled=false,auth.resetPassword=true', 'needs auth.enabled'],
    ['policy.activeSize=5', 'follows from replicas'],
    ['backup.restore=always', 'backup.restore needs backup.url'],
    ['backup.restoreUrl=s3://b/prod', 'need backup.restore=always'],
    ['backup.url=file:///backups', 'needs backup.existingClaim'],
    ['backup.url=s3://b/prod', 'needs backup.keySecret'],
    ['flags.backup-url=s3://b/prod', 'needs backup.keySecret'],
  ])('refuses %s, and names the cause', async (settings, cause) => {
    await expect(install(settings)).rejects.toThrow(cause);
  });

  it('guards against a scale to zero that deletes the volumes, unless told not to', async () => {
    const guards = async (version: string, skip: boolean) => {
      const settings = `persistence.whenScaled=Delete,persistence.skipScaleGuard=${skip}`;
      return allOf(await render(settings, { flags: [`--kube-version=${version}`] }), 'ValidatingAdmissionPolicy');
    };
    expect(await guards('1.30.0', false)).toHaveLength(1);
    expect(await guards('1.29.0', true)).toEqual([]);
    await expect(guards('1.29.0', false)).rejects.toThrow('skipScaleGuard');
  });

  describe('without lookup', () => {
    it('refuses two aliases that would be one store', async () => {
      const chart = parentOf(CHART, ['locks', 'config']);
      await expect(render('', { chart })).rejects.toThrow('two clusters of this release are called understudy');
      await render('locks.nameOverride=locks', { chart });
    });

    it('renders the same objects each time, and no secret', async () => {
      const objects = await render(OWN_SECRETS);
      expect(await render(OWN_SECRETS)).toEqual(objects);
      expect(allOf(objects, 'Secret')).toEqual([]);
    });

    it('generates secrets that can neither replace others nor be replaced', async () => {
      const secrets = allOf(await render(), 'Secret');
      expect(secrets.map(({ immutable }) => immutable)).toEqual([true, true, true, true]);
      for (const { metadata, type } of allOf(await install(), 'Secret')) {
        expect(named(secrets, metadata.name).type).not.toBe(type);
      }
      expect(allOf(await render('', { installed: secrets }), 'Secret')).toEqual(secrets);
    });
  });

  describe('in an upgrade', () => {
    const FIVE = { voters: '0,1,2,3,4' };
    async function roll(replicas: number, down: number[], record?: object, settings = 'image.tag=next') {
      return render(settings, { installed: running(await install(`replicas=${replicas}`), down, record) });
    }

    it.each([
      ['a voter is down, and the record is stale', 3, [0], {}],
      ['a voter is down, and there is no record', 3, [1], undefined],
      ['only the leader knows of the fault', 3, [], { failureTolerance: '0' }],
      ['the last voter may be unready only because another is down', 3, [0, 2], {}],
      ['two of five voters are down', 5, [0, 1], FIVE],
    ])('refuses to restart pods if %s', async (_, replicas, down, record) => {
      await expect(roll(replicas, down, record)).rejects.toThrow(/tolerates no failure.*forceRollout=1/);
    });

    it.each([
      ['the rollout begins with the broken pod', 3, [2], { failureTolerance: '0' }],
      ['no pod is ready', 3, [0, 1, 2], { failureTolerance: '0' }],
      ['a standby has taken the vote', 4, [0], { voters: '1,2,3' }],
      ['one of five voters is down', 5, [0], FIVE],
      ['one voter is all there is', 1, [], { voters: '0', failureTolerance: '0' }],
      ['the record is of another namespace', 3, [], { namespace: 'other', failureTolerance: '0' }],
    ])('restarts pods if %s', async (_, replicas, down, record) => {
      expect(containerOf(await roll(replicas, down, record)).image).toMatch(/:next$/);
    });

    it('scales while a voter is down, and is forced for one revision only', async () => {
      await roll(3, [0], {}, 'replicas=5');
      await roll(3, [0], {}, 'image.tag=next,forceRollout=1');
      await expect(roll(3, [0], {}, 'image.tag=next,forceRollout=2')).rejects.toThrow('not ready: understudy-0');
    });

    it('corrects a cluster domain, but keeps one that works, and the scheme', async () => {
      await roll(3, [0, 1, 2], undefined, 'clusterDomain=corp.example');
      await expect(roll(3, [], {}, 'clusterDomain=corp.example')).rejects.toThrow('with another clusterDomain');
      await expect(roll(3, [], {}, 'tls.enabled=false')).rejects.toThrow('tls.enabled cannot change');
    });

    it.each(['nameOverride=store', 'fullnameOverride=store'])('refuses %s, which replaces the store', async (name) => {
      await expect(roll(3, [], {}, name)).rejects.toThrow('replaces the StatefulSet understudy');
      await roll(3, [], {}, `${name},forceRollout=1`);
      await render(name, { release: 'other', installed: await install() });
    });

    it('promises to retain volumes only if pods run, since Kubernetes updates no other claims', async () => {
      const installed = await install('replicas=0,persistence.whenDeleted=Delete');
      await expect(render('replicas=0', { installed })).rejects.toThrow('would still delete the volumes');
      await render('replicas=3', { installed });
      await render('replicas=0,persistence.whenDeleted=Delete', { installed });
    });

    it('switches to another CA only after the pods trust both', async () => {
      const first = await install();
      const own = object('Secret', 'own', { data: named(await install(), 'understudy-tls').data });
      const cas = [own, named(first, 'understudy-tls')].map(({ data }) => atob(data['ca.crt']));
      const step = (from: Manifest[], settings: string, bundle = '') =>
        render(settings, { installed: [own, ...running(from)], flags: [`--set-literal=tls.caBundle=${bundle}`] });
      await expect(step(first, 'tls.existingSecret=own', cas.join(''))).rejects.toThrow('tls.caBundle');
      await expect(step(first, '', cas[0])).rejects.toThrow('tls.caBundle');
      const switched = await step(await step(first, '', cas.join('')), 'tls.existingSecret=own', cas.join(''));
      expect(containerOf(switched).args).toContain('--peer-trusted-ca-file=/etc/understudy/ca/ca.crt');
      await step(switched, 'tls.existingSecret=own');
    });
  });

  describe('over a release of the chart 0.1.0', () => {
    let released: string;
    beforeAll(() => {
      released = storedChart('c6022d32');
    });

    it.each([
      ['persistence.size=1Gi', []],
      ['flags.auto-compaction-retention=5h,extraEnv[0].name=ETCD_QUOTA_BACKEND_BYTES', []],
      ['persistence.size=5Gi', [object('PersistentVolumeClaim', 'data-understudy-0')]],
    ])('keeps the defaults that it chose for %s, also after a reinstallation', async (settings, older) => {
      const before = await render(settings, { chart: released, installed: older });
      const upgraded = await render(settings, { installed: before });
      for (const after of [upgraded, await render(settings, { installed: afterUninstall(upgraded) })]) {
        expect([storageFlags(after), storageDefaults(after)]).toEqual([storageFlags(before), []]);
      }
    });
  });

  describe('over a release of the first chart', () => {
    let released: string;
    beforeAll(() => {
      released = storedChart('c1fa51d8');
    });

    const immutableFields = ({ metadata, spec }: Manifest) => ({ ...spec, name: metadata.name, template: null });

    it('keeps immutable fields, secrets, history and quota, also with --reuse-values', async () => {
      // That flag replaces the chart's defaults with the old ones.
      const chart = join(directory, 'reused');
      cpSync(CHART, chart, { recursive: true });
      cpSync(join(released, 'values.yaml'), join(chart, 'values.yaml'));
      const before = await install('', { chart: released });
      const after = await render('', { chart, installed: running(before) });
      expect(immutableFields(setOf(after))).toEqual(immutableFields(setOf(before)));
      for (const name of ['understudy-root', 'understudy-cluster', 'understudy-ca']) {
        expect(named(after, name).data).toEqual(named(before, name).data);
      }
      for (const installed of [before, after, afterUninstall(before)]) {
        expect(storageFlags(await render('', { installed }))).toEqual([]);
      }
    });

    it('separates the clients of two aliases in place, with and without lookup', async () => {
      const names = 'a.fullnameOverride=a,b.fullnameOverride=b';
      const chart = parentOf(CHART, ['a', 'b']);
      const selector = (objects: Manifest[], name: string) => named(allOf(objects, 'Service'), name).spec.selector;
      const before = await render(names, { chart: parentOf(released, ['a', 'b']) });
      const labelled = await render(names, { chart, installed: before });
      expect(selector(labelled, 'a')).toEqual(selector(before, 'a'));
      for (const after of [await render(names, { chart }), await render(names, { chart, installed: labelled })]) {
        expect(immutableFields(setOf(after))).toEqual(immutableFields(setOf(before)));
        expect(selector(after, 'a-peers')).toEqual(selector(before, 'a-peers'));
        expect(podOf(after).metadata.labels).toMatchObject(selector(after, 'a'));
        expect(podOf(after).metadata.labels).not.toMatchObject(selector(after, 'b'));
      }
    });

    it('keeps the name and selector of an alias, also beside a new one', async () => {
      const installed = await install('', { release: 'shop', chart: parentOf(released, ['locks']) });
      const after = await render('', { release: 'shop', chart: parentOf(CHART, ['locks', 'more']), installed });
      const [locks, more] = allOf(after, 'StatefulSet');
      expect(immutableFields(locks)).toEqual(immutableFields(setOf(installed)));
      expect(more.metadata.name).toBe('shop-more');
      const offline = await render('', { release: 'shop', chart: parentOf(CHART, ['locks']) });
      expect(immutableFields(setOf(offline))).toEqual(immutableFields(setOf(installed)));
    });

    it('finds the store of an alias without its StatefulSet and generated secrets, or asks', async () => {
      const values = OWN_SECRETS.replace(/(^|,)/g, '$1locks.');
      const options = { release: 'shop', chart: parentOf(CHART, ['locks']) };
      const nameWith = async (installed: Manifest[], more = '') =>
        setOf(await render(values + more, { ...options, installed })).metadata.name;
      const before = await install(values, { release: 'shop', chart: parentOf(released, ['locks']) });
      const claim = object('PersistentVolumeClaim', 'data-shop-understudy-0');
      expect(await nameWith(allOf(before, 'Service'))).toBe('shop-understudy');
      await expect(nameWith([claim])).rejects.toThrow('set nameOverride=understudy');
      expect(await nameWith([claim], ',locks.nameOverride=understudy')).toBe('shop-understudy');
      expect(await nameWith([claim, object('PersistentVolumeClaim', 'data-shop-locks-0')])).toBe('shop-locks');
    });
  });
});
