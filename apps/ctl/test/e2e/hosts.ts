// Debian hosts for a test, with systemd as PID 1, in containers of systemd-nspawn. Each has the network of one of the
// `Machines`, a disk of its own, and the commands from the tarball. They need root.
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Machines } from '@understudy/testbed';
import { cacheFolder, lacks, readBlocks, reportLack, ServerProcess, waitUntil } from '@understudy/testbed';

const REPOSITORY = fileURLToPath(new URL('../../../..', import.meta.url));
const RELEASE = 'bookworm';
const PACKAGES = ['systemd', 'systemd-sysv', 'dbus', 'sudo', 'iproute2', 'curl', 'openssl', 'libatomic1'];
/** The guide runs these too. The hosts get them if the test has them. */
const BORROWED = ['etcdctl', 'etcdutl'];
/** The user who types the commands, and may use sudo. */
export const ADMIN_ID = 1000;
const PATH = '/usr/local/bin:/usr/bin:/bin';
/** These two on a machine that has both versions of cgroups; else there is only the root. */
const HYBRID_CGROUPS = ['/sys/fs/cgroup/systemd', '/sys/fs/cgroup/unified'].filter((path) => fs.existsSync(path));
const CGROUP_ROOTS = HYBRID_CGROUPS.length > 0 ? HYBRID_CGROUPS : ['/sys/fs/cgroup'];

const run = async (script: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)('sh', ['-ec', script, 'sh', ...args], { cwd: REPOSITORY })).stdout;

export function lacksHosts(): boolean {
  if (process.getuid?.() === 0) return lacks('systemd-nspawn', 'debootstrap');
  reportLack('what boots hosts with systemd; run the tests as root');
  return true;
}

/** The first run downloads it. */
async function debian(): Promise<string> {
  const root = join(cacheFolder('hosts'), [RELEASE, ...PACKAGES].join('+'));
  if (fs.existsSync(root)) return root;
  const script = `
    new=$(mktemp -d "$1.XXXXXX"); trap 'rm -rf --one-file-system "$new"' EXIT; chmod 755 "$new"
    unshare --mount debootstrap --variant=minbase --include=${PACKAGES} ${RELEASE} "$new"
    rm "$new"/var/cache/apt/archives/*.deb; : > "$new/etc/machine-id"; : > "$new/etc/resolv.conf"
    mv -T "$new" "$1" || [ -d "$1" ]`;
  await run(script, root);
  return root;
}

/** Runs the rest of the arguments with `$1/root` mounted: the layers `$2`, and the changes in `$1/changes`. */
const WITH_DISK = `
  mkdir -p "$1/root" "$1/changes" "$1/work"
  mount -t overlay -o "lowerdir=$2,upperdir=$1/changes,workdir=$1/work" overlay "$1/root"
  shift 2; exec "$@"`;

function nspawn(disk: string, layers: string, flags: readonly string[]): string[] {
  const cgroups = CGROUP_ROOTS.map(
    (root) => `mkdir -p ${cgroupOf(root, disk)}; echo $$ > ${cgroupOf(root, disk)}/cgroup.procs`,
  );
  return [
    ...[
      'setpriv',
      '--pdeathsig=TERM',
      'unshare',
      '--mount',
      'sh',
      '-ec',
      [...cgroups, WITH_DISK].join('\n'),
      'sh',
      disk,
      layers,
    ],
    ...['systemd-nspawn', `--directory=${disk}/root`, '--quiet', '--register=no', '--keep-unit', '--link-journal=no'],
    ...['--resolv-conf=off', '--timezone=off', `--machine=${disk.split('/').at(-1)}`, ...flags],
  ];
}

/** Each systemd needs a cgroup of its own. */
function cgroupOf(root: string, disk: string): string {
  return `${root}/understudy-test-${disk.split('/').at(-1)}`;
}

async function removeCgroups(disk: string): Promise<void> {
  for (const cgroup of CGROUP_ROOTS.map((root) => cgroupOf(root, disk)).filter((path) => fs.existsSync(path))) {
    await waitUntil('the processes have ended', () => run('find "$1" -type d -delete', cgroup).then(() => true));
  }
}

/** Debian with Node and the commands. */
export class Image {
  private constructor(
    private readonly disk: string,
    readonly layers: string,
  ) {}

  /** Follows docs/install.md. The installation has no network, and so no registry. */
  static async create(): Promise<Image> {
    const [base, disk] = [await debian(), fs.mkdtempSync(join(tmpdir(), 'image-'))];
    const block = readBlocks(join(REPOSITORY, 'docs/install.md')).find(
      ({ heading }) => heading === 'On several machines',
    );
    const [pack, install] = block?.commands.split('\n') ?? [];
    const local = join(disk, 'changes/usr/local');
    await run(`${pack} --to "$1"`, join(disk, 'changes/srv/packed'));
    fs.cpSync(process.execPath, join(local, 'bin/node'));
    const npm = dirname(dirname((await run('realpath "$(command -v npm)"')).trim()));
    fs.cpSync(npm, join(local, 'lib/node_modules/npm'), { recursive: true });
    await run(
      `for name in ${BORROWED.join(' ')}; do ! file=$(command -v $name) || cp "$file" "$1"; done`,
      join(local, 'bin'),
    );
    // Debian's timers write files at midnight, which a test would take for changes by the product.
    const script = `
      ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm
      useradd --uid ${ADMIN_ID} admin; printf 'Defaults !fqdn\\nadmin ALL=(ALL) NOPASSWD: ALL\\n' > /etc/sudoers.d/admin
      systemctl mask console-getty timers.target; cd /srv; ${install}`;
    try {
      await run('exec "$@"', ...nspawn(disk, base, ['--private-network', '--pipe', 'sh', '-ec', script]));
    } finally {
      await removeCgroups(disk);
    }
    return new Image(disk, `${disk}/changes:${base}`);
  }

  remove(): void {
    fs.rmSync(this.disk, { recursive: true });
  }
}

export class Host {
  readonly #disk = fs.mkdtempSync(join(tmpdir(), 'host-'));
  #container: ServerProcess | null = null;
  #init = 0;

  /** `mounts` has a directory of the test for each path in the host. */
  constructor(
    private readonly image: Image,
    private readonly machines: Machines,
    private readonly n: number,
    private readonly mounts: Readonly<Record<string, string>>,
  ) {}

  /** Resolves when the boot has reached multi-user.target. */
  async boot(): Promise<void> {
    fs.mkdirSync(join(this.#disk, 'changes/etc'), { recursive: true });
    fs.writeFileSync(join(this.#disk, 'changes/etc/hostname'), `n${this.n}\n`);
    const [file = '', ...args] = nspawn(this.#disk, this.image.layers, [
      ...['--boot', '--console=passive', `--network-namespace-path=${this.machines.networkOf(this.n)}`],
      ...Object.entries(this.mounts).map(([path, source]) => `--bind=${source}:${path}`),
    ]);
    const container = new ServerProcess(file, args);
    this.#container = container;
    container.start();
    await waitUntil(`n${this.n} has booted`, async () => {
      if (!container.running) throw new Error(container.output);
      this.#init = Number(fs.readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, 'utf8'));
      // Until then, the process may be another one, or still have the test's files.
      if (fs.readFileSync(`/proc/${this.#init}/comm`, 'utf8') !== 'systemd\n') return false;
      return run('nsenter "$@" systemctl is-active multi-user.target', ...this.entering(0)).then(() => true);
    });
  }

  /** The arguments with which `nsenter` runs a program of the host as that user. */
  entering(uid = ADMIN_ID): string[] {
    return [`--target=${this.#init}`, '--all', `--setuid=${uid}`, `--setgid=${uid}`, 'env', '-i', `PATH=${PATH}`];
  }

  /** Kills all its processes at once. Unlike a real power cut, this keeps what was written and not synced. */
  async cutPower(): Promise<void> {
    if (this.#container?.running) {
      process.kill(this.#init || this.#container.pid, 'SIGKILL');
      await this.#container.exited();
    }
    this.#init = 0;
    await removeCgroups(this.#disk);
  }

  /** Switches it off. Its next boot is that of a new installation. */
  async erase(): Promise<void> {
    await this.cutPower();
    fs.rmSync(this.#disk, { recursive: true, force: true });
  }
}
