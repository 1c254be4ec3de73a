// `ctl service install` on booted hosts: people's mistakes, and the correct operations that look like them.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LAST_RELEASE, lacksReleases } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { READ_AS_MEANT } from '../environment-lines.js';
import { blocksOf, describeManual, Operator } from './manual.js';

const INSTALL = 'sudo ctl --cluster-dir cluster service install';
const ENVIRONMENT = '/etc/understudy/understudy.env';
const UNIT = '/etc/systemd/system/understudy.service';
const PID = 'systemctl show -P MainPID understudy';
/** Any write changes this. */
const FINGERPRINT = `sudo find /etc /var/backups /var/lib -path '*/lib/understudy/*' -prune -o -path '*/understudy/prod/*' -prune -o -type f -printf '%p %C@\\n' | sort`;
const BOOTSTRAP = 'ctl bootstrap';
const NO_RESTART =
  'The server keeps running. To apply a new release or changed settings, run on one machine at a time: sudo systemctl restart understudy\n';

/** One host with a folder that lists only itself. */
async function loneHost(initFlags = ''): Promise<Operator> {
  const operator = await Operator.ofHosts(1);
  await operator.run(1, `ctl init cluster --machines 10.0.0.1 ${initFlags}`);
  return operator;
}

/** Like a playbook, it asks for the first start after each installation. */
async function install(operator: Operator, command = INSTALL): Promise<string> {
  const printed = await operator.follow(command, { on: [1], waits: true });
  if (command.includes('--no-start')) return printed;
  await operator.run(1, BOOTSTRAP);
  await operator.isReady(1);
  return printed;
}

/** Returns the message. */
async function refusal(operator: Operator, command = INSTALL): Promise<string> {
  const before = await operator.run(1, FINGERPRINT);
  const printed = await operator.follow(command, { on: [1], fails: true });
  expect(await operator.run(1, FINGERPRINT)).toBe(before);
  return printed;
}

/** The command that a message offers. */
const remedyIn = (message: string): string => /run "(.*?)"/i.exec(message)?.[1] ?? expect.fail(message);

describeManual('the systemd service', () => {
  it('changes only what differs, keeps what it replaces, and never restarts the server', async () => {
    const operator = await loneHost('--backup-url file:///var/backups/understudy/prod');
    expect(await refusal(operator, 'ctl service install')).toContain('needs root');
    expect(await refusal(operator, 'sudo ctl service install')).toContain('sudo does not pass on variables');
    const empty = await operator.run(1, FINGERPRINT);
    const planned = await operator.run(1, `${INSTALL} --zone a --dry-run`);
    expect(await operator.run(1, 'ctl service install --zone a --dry-run')).toContain(planned);
    expect(await operator.run(1, FINGERPRINT)).toBe(empty);

    const steps = await install(operator, `umask 077\n${INSTALL} --zone a`);
    expect(steps.split('\n').slice(0, -2)).toEqual(planned.split('\n').slice(0, -2));
    await operator.sees(1, /has uploaded/, 'ctl backup now');
    const [pid, installed] = [await operator.run(1, PID), await operator.run(1, FINGERPRINT)];
    for (const again of [INSTALL, `${INSTALL} --zone a`, INSTALL.replace(' cluster', ' /etc/understudy/cluster/')]) {
      expect(await install(operator, again)).toBe(NO_RESTART);
    }
    expect(await operator.run(1, FINGERPRINT)).toBe(installed);

    await operator.run(1, `echo UNDERSTUDY_TYPO=1 | sudo tee -a ${ENVIRONMENT}; cp -r cluster 'my copy'`);
    await operator.run(1, `sed -i -e '1s/^/\\xef\\xbb\\xbf/' -e 's/$/\\r/' 'my copy'/*`);
    const changed = await install(operator, `sudo ctl --cluster-dir 'my copy' service install --zone 'b#"1'`);
    const [, kept] = /understudy\.yaml, and keep the former as (.*)/.exec(changed) ?? [];
    await operator.run(1, `sudo cmp cluster/understudy.yaml ${kept}`);
    expect((await operator.attempt(1, `cat ${kept}`)).stderr).toContain('Permission denied');
    expect(await operator.run(1, PID)).toBe(pid);

    await install(operator, changed.slice(changed.lastIndexOf('sudo')));
    await operator.sees(1, /n1 +leader +in sync +0 +b#"1 /);
    const warnings = await operator.run(1, 'sudo journalctl --unit understudy --priority warning --output cat');
    expect(warnings).toMatch(/^\{"level":"warn".*UNDERSTUDY_TYPO/m);
    expect(warnings).not.toContain('"level":"info"');
  });

  it("distributes each step of a CA's replacement, and refuses earlier steps and another cluster", async () => {
    const operator = await loneHost();
    await install(operator);
    await operator.run(1, 'ctl init other --machines 10.0.0.1');
    const from = (folder: string): string => `sudo ctl --cluster-dir ${folder} service install`;
    expect(await refusal(operator, from('other'))).toContain('another cluster');
    for (const [at, step] of blocksOf('reference/cluster-dir.md', 'Replace the CA').entries()) {
      await operator.run(1, `cp -r cluster before${at}`);
      await operator.follow(step);
      await install(operator);
      await operator.sees(1, /Security: closed/);
      for (let earlier = 0; earlier <= at; earlier++) {
        expect(await refusal(operator, from(`before${earlier}`))).toContain('older CA');
      }
    }
  });

  it('refuses while a server runs by hand, and while its data is elsewhere, and keeps that data', async () => {
    const operator = await loneHost();
    await operator.run(1, 'sudo systemd-run --unit by-hand --uid admin --same-dir understudy --cluster-dir cluster');
    await operator.run(1, `${BOOTSTRAP}; ctl put hello world`);
    expect(await refusal(operator)).toContain('already listens on port 2380');
    await operator.run(1, 'sudo systemctl stop by-hand');
    expect(await refusal(operator, `cd /; sudo ctl --cluster-dir ~/cluster service install`)).toContain(
      'n1.understudy',
    );

    await operator.run(1, 'sudo mkdir /var/lib/understudy; sudo mount -t tmpfs volume /var/lib/understudy');
    await operator.run(1, remedyIn(await refusal(operator)));
    // Once the service has data, a leftover does not matter.
    await operator.run(1, 'mv n1.understudy.old n1.understudy');
    await install(operator);
    expect(await operator.run(1, 'ctl get hello')).toBe('hello\nworld\n');
  });

  it('says what keeps the service from running, and works once that is repaired', async () => {
    const operator = await loneHost();
    const commands = '/usr/local/lib/node_modules/@understudy';
    const cases = [
      ['useradd --uid 379 other', 'the user id 379 belongs to other', 'useradd --system --uid 380 understudy'],
      ['systemctl mask understudy', 'is masked', 'systemctl unmask understudy'],
      ['mv /run/systemd/system /run/away', 'systemd does not run', 'mv /run/away /run/systemd/system'],
      [`chmod 700 ${commands}`, 'could not run Node', `chmod 755 ${commands}`],
      [
        'mv /usr/local/bin/node . && ln -s $PWD/node /usr/local/bin/',
        'could not read node at /home/',
        'mv /usr/local/bin/node link && mv node /usr/bin/',
      ],
      [
        'mv /usr/local/bin/understudy link',
        'would not find understudy',
        `ln -s ${commands}/commands/dist/understudy.js /usr/bin/understudy`,
      ],
    ];
    for (const [damage, message, repair] of cases) {
      await operator.run(1, `sudo sh -ec '${damage}'`);
      expect(await refusal(operator)).toContain(message);
      expect(await refusal(operator, `${INSTALL} --dry-run`)).toContain(message);
      await operator.run(1, `sudo sh -ec '${repair}'`);
    }

    // Only a start finds that the machine lacks an address.
    await operator.run(
      1,
      'cp -r cluster moved; echo listen-client-urls: https://10.0.9.9:2379 >> moved/understudy.yaml',
    );
    const failed = await operator.attempt(1, INSTALL.replace(' cluster', ' moved'));
    expect(failed).toMatchObject({ code: 1, stderr: expect.stringMatching(/has exited.*10\.0\.9\.9/) });
    expect(await operator.run(1, 'sudo journalctl --unit understudy --priority err')).toContain('10.0.9.9');
    await install(operator);
    await operator.sees(1, /OK/, 'ctl put hello world');
  });

  it('refuses settings with which the server would not start, also beside a running one', async () => {
    const operator = await loneHost();
    const withLine = (line: string): string =>
      `rm -rf new; cp -r cluster new; echo '${line}' >> new/understudy.yaml; ${INSTALL.replace(' cluster', ' new')}`;
    expect(await refusal(operator, withLine('quota-backend-byte: 1'))).toContain('unknown flag "quota-backend-byte"');
    // These paths exist only after the installation.
    await operator.run(1, "echo 'log-outputs: stderr,/var/lib/understudy/log' >> cluster/understudy.yaml");
    await operator.run(1, "echo 'client-cert-file: /etc/understudy/cluster/ca.crt' >> cluster/understudy.yaml");
    await operator.run(1, "echo 'client-key-file: /etc/understudy/cluster/ca.key' >> cluster/understudy.yaml");
    await install(operator);

    await operator.run(1, 'openssl rand -hex 16 > secret; sudo install -m 640 -g staff secret /etc/understudy/');
    const secretIn = (file: string): string => withLine(`cluster-secret-file: ${file}`);
    expect(await refusal(operator, withLine('election-timeout: 1'))).toContain('--election-timeout');
    expect(await refusal(operator, secretIn('/home/admin/secret'))).toContain('home directories');
    expect(await refusal(operator, secretIn('/etc/understudy/secret'))).toContain('EACCES');
    await operator.run(1, `sudo usermod -aG staff understudy; ${secretIn('/etc/understudy/secret')}`);
    await operator.run(1, `sudo mv /etc/understudy/secret /etc/understudy/cluster/; ${secretIn('secret')}`);
    await operator.run(1, `${secretIn('/run/credentials/understudy.service/secret')} --skip-check`);
    await operator.run(1, `${INSTALL} --revert; echo UNDERSTUDY_LOG_LEVEL=loud | sudo tee -a ${ENVIRONMENT}`);
    expect(await refusal(operator)).toContain('--log-level');
    await operator.run(1, `sudo sed -i /loud/d ${ENVIRONMENT}`);
    expect(await operator.run(1, `${INSTALL} -w json 2>/dev/null; ls /run | grep understudy-check || :`)).toBe(
      '{"steps":[]}\n',
    );

    // The last release exits with 1 for any word that it does not know.
    await operator.run(1, `printf '#!/bin/sh\\n[ $1 = --version ]' > old; sudo install old /usr/local/sbin/understudy`);
    expect(await install(operator)).toContain('Warning: the settings are not checked');
  });

  it('refuses a copy that would undo a change, unless that is intended', async () => {
    const operator = await loneHost();
    await install(operator);
    await operator.run(1, 'echo quota-backend-bytes: 8GiB | sudo tee -a /etc/understudy/cluster/understudy.yaml');
    expect(await refusal(operator)).toContain('would undo a change of quota-backend-bytes');
    await operator.run(
      1,
      `${INSTALL} --revert; sudo cmp cluster/understudy.yaml /etc/understudy/cluster/understudy.yaml`,
    );
    expect(await install(operator)).toBe(NO_RESTART);
  });

  it('refuses the variables that systemd would misread, and reads the others as it does', async () => {
    const operator = await loneHost();
    const use = (text: string): Promise<string> => {
      writeFileSync(join(operator.home(1), 'variables'), text);
      return operator.run(1, `sudo install -D -m 600 variables ${ENVIRONMENT}`);
    };
    await use('A=1\nexport KEY="not for the journal"\n');
    const message = await refusal(operator);
    expect(message).toContain(`line 2 of ${ENVIRONMENT}`);
    expect(message).not.toContain('not for the journal');
    await use('PATH=/usr/local/bin\n');
    expect(await refusal(operator)).toContain('would not find systemd-notify in its PATH');
    await use('NODE_OPTIONS=--no-such-option\n');
    expect(await refusal(operator)).toContain("Node does not start with the service's variables");

    await use(READ_AS_MEANT.map(([written], at) => `V${at}${written}\n`).join(''));
    await operator.run(1, 'sudo groupadd --system understudy');
    await install(operator);
    const variables = (await operator.run(1, `sudo cat /proc/$(${PID})/environ`)).split('\0');
    expect(variables).toEqual(expect.arrayContaining(READ_AS_MEANT.map(([, value], at) => `V${at}=${value}`)));
  });

  it('says that the start is queued while the unit waits for another', async () => {
    const operator = await loneHost();
    await operator.run(1, 'sudo systemd-run --no-block -p Type=oneshot -p Before=understudy.service sleep infinity');
    expect(await operator.run(1, INSTALL)).toContain('The start is queued');
  });

  it('turns off the messages that an old systemd would lose', async () => {
    const operator = await loneHost();
    const pretend = (version: number): Promise<string> =>
      operator.run(
        1,
        `printf '#!/bin/sh\\n[ $1 = --version ] && echo "systemd ${version} (${version}-82.el8)" || exec /bin/systemctl "$@"' > old
        sudo install old /usr/local/bin/systemctl`,
      );
    const settings = 'systemctl show -p Type -p WatchdogUSec understudy';
    await pretend(219);
    expect(await refusal(operator)).toContain('systemd 219 is too old');
    await pretend(239);
    expect(await install(operator)).toContain('Warning: systemd 239 is too old');
    expect(await operator.run(1, settings)).toBe('Type=simple\nWatchdogUSec=0\n');
    await operator.sees(1, /OK/, 'ctl put hello world');

    await pretend(246);
    await install(operator, `${INSTALL}\nsudo systemctl restart understudy`);
    expect(await operator.run(1, settings)).toBe('Type=notify\nWatchdogUSec=1min\n');
  });

  it('prepares a directory for backups wherever it is, and starts without one', async () => {
    const operator = await loneHost("--backup-url 'file:///mnt/our%20%25h/prod'");
    const useUrl = (url: string): Promise<string> =>
      operator.run(1, `sed -i 's|^backup-url.*|backup-url: ${url}|' cluster/understudy.yaml; ${INSTALL}`);
    await install(operator, `umask 077\n${INSTALL}`);
    await operator.sees(1, /has uploaded/, 'ctl backup now');

    // As with root_squash, root's commands cannot change these volumes.
    await operator.run(1, 'sudo install -d -o 379 /mnt/ours; sudo install -d /mnt/theirs /mnt/theirs/old');
    await operator.run(
      1,
      `printf '#!/bin/sh\\ncase "$*" in */mnt/*) exit 1; esac; exec /usr/bin/install "$@"' > squashed`,
    );
    await operator.run(1, 'sudo install squashed /usr/local/bin/install');
    expect(await useUrl('file:///mnt/ours/prod')).not.toContain('Warning');
    expect(await operator.run(1, 'stat -c %U /mnt/ours/prod')).toBe('understudy\n');
    await operator.run(1, `sudo sh -ec '${remedyIn(await useUrl('file:///mnt/theirs/prod'))}'`);
    expect(await operator.run(1, INSTALL)).toBe(NO_RESTART);

    expect(await useUrl('file:///tmp/backups')).toContain('Warning: backups will fail or be lost');
    expect(await useUrl('s3://bucket/prod?endpoint=http://127.0.0.1:9')).not.toMatch(/Warning|Make/);
  });

  it('completes an interrupted run, and keeps variables that were prepared', async () => {
    const operator = await loneHost();
    await operator.run(
      1,
      `umask 077; sudo mkdir /etc/understudy; printf '# caf\\351\\r\\nOWN=1\\r\\n' | sudo tee ${ENVIRONMENT}`,
    );
    for (const step of ['daemon-reload', 'enable', 'start']) {
      await operator.run(
        1,
        `printf '#!/bin/sh\\n[ $1 = ${step} ] && kill -9 $PPID || exec /bin/systemctl "$@"' > killer`,
      );
      await operator.run(1, 'sudo install killer /usr/local/bin/systemctl');
      expect((await operator.attempt(1, `${INSTALL}; echo done`)).stdout).toMatch(
        new RegExp(`Run systemctl ${step}.*\n$`),
      );
    }
    await operator.run(
      1,
      'sudo rm /usr/local/bin/systemctl; cd /etc/understudy; sudo mv cluster/ca.key cluster/ca.key.0123abcd.part',
    );
    await install(operator, `${INSTALL} --no-start; ! systemctl is-active understudy`);
    await install(operator);
    expect(await operator.run(1, 'sudo ls -A /etc/understudy/cluster')).not.toContain('part');
    expect(await operator.run(1, `sudo cat /proc/$(${PID})/environ`)).toMatch(/\0OWN=1\0/);
  });

  it.skipIf(lacksReleases())('takes over a service that was set up by hand, with its own settings', async () => {
    const operator = await loneHost();
    for (const name of ['understudy.service', 'understudy.env']) {
      writeFileSync(
        join(operator.home(1), name),
        execFileSync('git', ['show', `${LAST_RELEASE.commit}:deploy/systemd/${name}`]),
      );
    }
    await operator.run(
      1,
      `sudo sh -ec '
        useradd --system --uid 379 --home-dir /var/lib/understudy --shell /usr/sbin/nologin understudy
        sed -i /^#/d understudy.service
        install -m 644 understudy.service /etc/systemd/system/
        install -D -m 600 understudy.env ${ENVIRONMENT}
        cp -rp cluster /etc/understudy/
        install -d "/srv/our data" ${UNIT}.d
        chown -R understudy /etc/understudy/cluster "/srv/our data"
        printf "; a note\\nUNDERSTUDY_ZONE = \\"z\\"\\n" >> ${ENVIRONMENT}
        printf "[Service]\\nReadWritePaths=/srv\\nEnvironment=\\"UNDERSTUDY_DATA_DIR=/srv/our data\\"\\n" > ${UNIT}.d/override.conf
        systemctl enable --now --no-block understudy'
      ${BOOTSTRAP}
      ctl put hello world
      echo MemoryMax=2G | sudo sed -i '/^.Service/r /dev/stdin' ${UNIT}`,
    );
    expect(await install(operator)).toContain('is not updated, since it has settings of its own: MemoryMax=2G.');
    await operator.run(1, `sudo sed -i /MemoryMax/d ${UNIT}`);
    expect((await install(operator, `${INSTALL} --zone z`)).match(/^Write \S+/gm)).toEqual([`Write ${UNIT},`]);

    await operator.run(1, 'sudo systemctl stop understudy; mkdir -p n1.understudy/member');
    await install(operator);
    await operator.sees(1, /n1 +leader +in sync +0 +z /);
    expect(await operator.run(1, 'ctl get hello')).toBe('hello\nworld\n');

    await operator.run(1, `echo User=daemon | sudo tee -a ${UNIT}.d/override.conf; sudo systemctl daemon-reload`);
    await operator.run(
      1,
      'sudo systemctl stop understudy; sudo chown -R daemon /srv; echo data-dir: /mnt >> cluster/understudy.yaml',
    );
    expect(await install(operator)).toContain(
      'Warning: the service ignores data-dir in cluster/understudy.yaml, and uses /srv/our data;',
    );

    await operator.run(1, `sudo sed -i /CLUSTER_DIR/d ${ENVIRONMENT}`);
    expect(await refusal(operator)).toContain('does not run from /etc/understudy/cluster');
  });
});
