// The certificates of a cluster folder under load, and with other projects' clients, on machines with a network of their own.
import { fileURLToPath } from 'node:url';
import { lacks, ServerProcess, waitUntil } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { deploy, describeManual, Operator, read, START_VOTERS, threeVoters, withFolder } from './manual.js';

/** Each put has a new connection, and so verifies the current certificate. A failed one ends the program. */
const WRITER = `
  const { readFileSync } = await import('node:fs');
  const { Client } = await import('./packages/client/src/index.ts');
  const auth = { user: 'app', password: 'secret' };
  for (let n = 1; ; n++) {
    const endpoints = [0, 1].map((next) => 'https://10.0.0.' + (1 + ((n + next) % 4)) + ':2379');
    const tls = { ca: readFileSync(process.argv[1]) };
    const client = new Client({ endpoints, tls, auth }, { retry: 'at-least-once', timeoutMs: 30000 });
    await client.put('load/' + n, 'x');
    console.log(n);
    await client.close();
  }`;

function startOn(operator: Operator, n: number, folder: string, command: readonly string[]): ServerProcess {
  const program = new ServerProcess('nsenter', [...operator.on(n), 'env', `--chdir=${folder}`, ...command]);
  onTestFinished(async () => void (await program.end('SIGKILL')));
  program.start();
  return program;
}

/** Returns a function that waits for more writes, and checks that none has failed or is lost. The app trusts `app.crt`. */
async function startWriter(operator: Operator): Promise<() => Promise<void>> {
  await operator.run(1, 'ctl user add app:secret; ctl user grant-role app root; cp cluster/ca.crt app.crt');
  const caFile = `${operator.home(1)}/app.crt`;
  const node = [process.execPath, '--conditions=@understudy/source', '--import=tsx', '--input-type=module'];
  const writer = startOn(operator, 1, fileURLToPath(new URL('../../../..', import.meta.url)), [
    ...node,
    '-e',
    WRITER,
    caFile,
  ]);
  const written = (): number => Number(writer.output.split('\n').at(-1));
  return async () => {
    const wanted = written() + 8;
    await waitUntil('more writes', () => !writer.running || written() >= wanted);
    expect(writer.running, writer.output).toBe(true);
    const keys = (await operator.run(1, 'ctl get load/ --prefix --keys-only')).split('\n');
    expect(keys).toEqual(expect.arrayContaining(Array.from({ length: wanted }, (_, at) => `load/${at + 1}`)));
  };
}

describeManual('certificates', () => {
  it('replaces the CA under load, after which the old folder admits nothing', async () => {
    const operator = await threeVoters(5);
    await operator.follow(START_VOTERS, { on: [4] });
    await operator.run(5, 'cp -rp cluster stolen; ctl pause');
    const keepsWriting = await startWriter(operator);
    const next = read('reference/cluster-dir.md');
    for (const step of [next(), next(), next()]) {
      await keepsWriting();
      await operator.follow(step);
      await operator.run(1, 'cp cluster/ca.crt next.crt; mv next.crt app.crt');
      await operator.copyFolder();
      await operator.follow(START_VOTERS, { on: [1, 2, 3, 4] });
      await operator.sees(1, /Security: closed/);
    }
    for (const n of [1, 2, 3, 4]) {
      await operator.server(n).stop();
      await operator.follow(START_VOTERS, { on: [n] });
      await keepsWriting();
    }
    await operator.sees(1, /Healthy.*n4 +standby +ready/s);

    // The new CA's certificate is public, so a thief can trust it.
    await operator.run(5, 'cat cluster/ca.crt >> stolen/ca.crt');
    expect((await operator.attempt(5, 'ctl --cluster-dir stolen get hello')).stderr).toContain('authentication failed');
    void operator.follow('understudy --cluster-dir stolen', { on: [5] }).catch(() => undefined);
    await expect.poll(() => operator.server(1).output).toMatch(/no trusted CA has signed it/);
    expect(await operator.run(1, 'ctl standby list')).not.toContain('n5');
  });

  it('renews short-lived certificates with no failed call, and takes back a machine that was off for longer', async () => {
    const operator = await withFolder(4);
    await operator.run(1, 'echo cert-lifetime: 10s >> cluster/understudy.yaml');
    await operator.copyFolder();
    await deploy(operator, [1, 2, 3, 4]);
    const keepsWriting = await startWriter(operator);
    const renewals = (): number => operator.server(1).output.split('renewed the peer certificate').length;
    async function threeRenewals(): Promise<void> {
      for (const wanted = renewals() + 3; renewals() < wanted;) await keepsWriting();
    }
    await keepsWriting();
    await threeRenewals();
    await operator.run(1, 'ctl pause');
    await operator.server(3).stop();
    await threeRenewals();
    await operator.follow(START_VOTERS, { on: [3] });
    await operator.sees(1, /Healthy.*3 of 3 voters answer.*n4 +standby +ready/s);
    for (const n of [1, 2, 3, 4]) expect(operator.server(n).output).not.toMatch(/expired|certificate-expiring/);
  });

  it.skipIf(lacks('kube-apiserver', 'etcdctl', 'python3'))(
    'serves Kubernetes, whose certificate admits no machine',
    async () => {
      const operator = await Operator.ofHosts(4);
      await operator.follow(read('security.md', "Store Kubernetes' data")());
      await operator.copyFolder();
      await deploy(operator, [1, 2, 3, 4]);
      startOn(operator, 1, operator.home(1), [
        ...['kube-apiserver', `--etcd-servers=${[1, 2, 3, 4].map((n) => `https://10.0.0.${n}:2379`)}`],
        ...['--etcd-cafile=cluster/ca.crt', '--etcd-certfile=kube-apiserver.crt', '--etcd-keyfile=kube-apiserver.key'],
        ...['--service-account-key-file=kube-apiserver.crt', '--service-account-signing-key-file=kube-apiserver.key'],
        ...['--service-account-issuer=https://10.0.0.1', '--advertise-address=10.0.0.1', '--bind-address=10.0.0.1'],
        ...['--cert-dir=.', '--authorization-mode=RBAC', '--service-cluster-ip-range=10.96.0.0/24'],
      ]);
      await operator.sees(1, /^ok$/, 'curl -sk https://10.0.0.1:6443/readyz');
      await operator.sees(1, /Security: closed. Login: off. Clients: mutual TLS/);

      const files = '--cacert cluster/ca.crt --cert kube-apiserver.crt --key kube-apiserver.key';
      const list = `etcdctl --endpoints https://10.0.0.4:2379 ${files} get /registry/namespaces --prefix --keys-only`;
      await operator.sees(1, /kube-system/, list);
      const strict = `import ssl, http.client
tls = ssl.create_default_context(cafile="cluster/ca.crt")
tls.verify_flags |= ssl.VERIFY_X509_STRICT
tls.load_cert_chain("kube-apiserver.crt", "kube-apiserver.key")
call = http.client.HTTPSConnection("10.0.0.2", 2379, context=tls)
call.request("GET", "/version")
print(call.getresponse().status)`;
      const python = startOn(operator, 1, operator.home(1), ['python3', '-c', strict]);
      await python.exited();
      expect(python.output).toBe('200');
      const answers = async (flags: string) => (await operator.attempt(1, `curl -s ${flags}/version`)).code === 0;
      expect(await answers(`${files} https://10.0.0.2:2379`)).toBe(true);
      expect(await answers(`${files} https://10.0.0.2:2380`)).toBe(false);
      expect(await answers('--cacert cluster/ca.crt https://10.0.0.4:2379')).toBe(false);
    },
  );
});
