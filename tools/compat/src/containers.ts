/** Containers of one image, each with one volume and a network namespace, on a bridge that has no route out. Needs root. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ServerProcess, waitUntil } from '@understudy/testbed';
import { childrenOf } from './children.js';
import { type Mount, prepareContainer } from './container-command.js';
import type { Image } from './container-image.js';

export interface ContainerOptions {
  /** Its name in the network, and that of its volume. */
  readonly host: string;
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Beside the volume. */
  readonly mounts?: readonly Mount[];
  /** What the files of its control group say. Nothing enforces it. */
  readonly memoryBytes: number;
}

export class Containers {
  readonly #image: Image;
  readonly #directory: string;
  /** By host, a process that keeps its network namespace. */
  readonly #networks = new Map<string, number>();
  readonly #processes: ServerProcess[] = [];

  constructor(image: Image, directory: string) {
    this.#image = image;
    this.#directory = directory;
  }

  /** Gives each host an address, a name and a new volume. */
  async connect(hosts: readonly string[]): Promise<void> {
    const ip = (pid: number, ...lines: string[]) =>
      execFileSync('nsenter', [`--target=${pid}`, '--net', 'ip', '-batch', '-'], { input: `${lines.join('\n')}\n` });
    const bridge = await this.#newNetwork();
    ip(bridge, 'link add hub up type bridge');
    const names = ['127.0.0.1 localhost'];
    for (const [index, host] of hosts.entries()) {
      const [pid, address] = [await this.#newNetwork(), `192.0.2.${index + 1}`];
      ip(bridge, `link add ${host} up master hub type veth peer name eth0 netns ${pid}`);
      ip(pid, 'link set lo up', `address add ${address}/24 dev eth0`, 'link set eth0 up');
      names.push(`${address} ${host}`);
      this.#networks.set(host, pid);
      execFileSync('cp', ['-a', join(this.#image.root, this.#image.config.WorkingDir), join(this.#directory, host)]);
    }
    writeFileSync(join(this.#directory, 'hosts'), `${names.join('\n')}\n`);
  }

  /** The only child of the returned process is process 1 of the container. */
  start({ host, command, environment = {}, mounts = [], memoryBytes }: ContainerOptions): ServerProcess {
    const { root, config } = this.#image;
    const [user = 0, group = 0] = config.User.split(':').map(Number);
    const args = prepareContainer(`/proc/${this.#networks.get(host)}/ns/net`, {
      ...{ root, hostname: host, user, group, workingDir: config.WorkingDir, command, memoryBytes },
      environment: [...config.Env, ...Object.entries(environment).map((pair) => pair.join('='))],
      mounts: [
        { source: join(this.#directory, host), target: config.WorkingDir },
        { source: join(this.#directory, 'hosts'), target: '/etc/hosts' },
        ...mounts,
      ],
    });
    return this.#start('nsenter', args);
  }

  async stop(): Promise<void> {
    // A change of user clears the signal by which `unshare` takes its child along.
    await Promise.all(this.#processes.filter(({ running }) => running).map(endWithChild));
  }

  async #newNetwork(): Promise<number> {
    const holder = this.#start('unshare', ['--net', 'sh', '-c', 'echo made; exec sleep 1h']);
    await waitUntil('a network namespace', () => holder.output === 'made');
    return holder.pid;
  }

  #start(command: string, args: readonly string[]): ServerProcess {
    const started = new ServerProcess(command, args);
    this.#processes.push(started);
    started.start();
    return started;
  }
}

function endWithChild(parent: ServerProcess): Promise<unknown> {
  for (const child of childrenOf(parent.pid)) process.kill(child, 'SIGKILL');
  return parent.end('SIGKILL');
}
