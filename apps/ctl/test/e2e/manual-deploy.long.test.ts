// Runs the commands of the manual's pages on deployment, on machines with a network of their own.
import { fileURLToPath } from 'node:url';
import { lacks, ServerProcess } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { describeManual, Operator, read } from './manual.js';

const KEYS = 100_000;

/** One entry for each key, so that the log is cut and a learner needs a snapshot. */
const FILL = `
  const { Client } = await import('./packages/client/src/index.ts');
  const client = new Client({ endpoints: ['10.0.0.1', '10.0.0.2', '10.0.0.3'] }, { retry: 'at-least-once', timeoutMs: 60000 });
  let next = 0;
  const write = async () => { while (next < ${KEYS}) await client.put('key/' + next++, 'x'.repeat(100)); };
  await Promise.all(Array.from({ length: 500 }, write));
  await client.close();`;

describeManual('deployment', () => {
  it('sets up three machines, a learner that copies 100,000 keys and is promoted, and a standby', async () => {
    const operator = await Operator.of(5);
    const next = read('machines.md');
    await operator.follow(next());
    expect(await operator.follow(next())).toMatch(/^OK\nCLUSTER\n/);

    const node = [process.execPath, '--conditions=@understudy/source', '--import=tsx', '--input-type=module'];
    const inRoot = ['env', `--chdir=${fileURLToPath(new URL('../../../..', import.meta.url))}`];
    const fill = new ServerProcess('nsenter', [...operator.machines.on(1), ...inRoot, ...node, '-e', FILL]);
    fill.start();
    expect(await fill.exited(), fill.output).toEqual({ code: 0, signal: null });
    expect(await operator.follow(next())).toBe('');
    await operator.follow(next());
    await operator.sees(4, /n4 +learner +in sync +0 +a +10\.0\.0\.4:2379/);
    expect(operator.server(4).output).toMatch(/snapshot/);
    const count = 'ctl --endpoints 10.0.0.4:2379 get key/ --prefix --consistency=s --count-only -w json';
    expect(JSON.parse(await operator.run(2, count))).toMatchObject({ count: KEYS });

    expect(await operator.follow(next())).toMatch(/^Member \w+ promoted/);
    await operator.sees(1, /4 of 4 voters answer/);
    await operator.server(2).end('SIGKILL');
    await operator.sees(4, /3 of 4 voters answer/);
    expect(await operator.run(4, 'ctl put hello again')).toBe('OK\n');

    await operator.follow(next());
    await operator.sees(5, /n5 +\w+ .* 10\.0\.0\.5:2379/);
    expect(await operator.run(5, 'ctl get hello')).toBe('hello\nagain\n');
  });

  it.skipIf(lacks('openssl'))('enables TLS and authentication', async () => {
    const operator = await Operator.of(3);
    const next = read('security.md');
    await operator.follow(next());
    await operator.follow(next());
    expect(await operator.follow(next())).toContain('Authentication Enabled');
    expect(await operator.follow(next())).toBe('OK\napp/greeting\nhello\n');

    const refusal = async (flags: string) => (await operator.attempt(1, `ctl ${flags} put other x`)).stderr;
    expect(await refusal('--cacert ca.crt --user app:$(cat app.password)')).toContain('permission denied');
    expect(await refusal('--cacert ca.crt')).toContain('user name is empty');
    expect(await refusal('--cacert ca.crt --endpoints 10.0.0.3:2379 --user root:$(cat root.password)')).toBe('');
  });
});
