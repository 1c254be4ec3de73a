// Machines for a test: network namespaces at 10.0.0.N on a bridge that leads nowhere else, each with its own mounts
// and the host name nN. They need no privileges, and end with the processes in them.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';

const NEW_NETWORK = ['--user', '--map-root-user', '--net', '--mount', '--uts'];
/** Says that it is there, and ends with its input. */
const HOLD = ['sh', '-c', 'echo; exec cat'];
const ENV = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };

const run = (file: string, args: readonly string[]): Promise<unknown> => promisify(execFile)(file, args, { env: ENV });

/** Why this system cannot make such machines; undefined if it can. */
export function whyNoMachines(): Promise<string | undefined> {
  return run('unshare', [
    ...NEW_NETWORK,
    'sh',
    '-c',
    'ip link add hub type bridge && ip link add to1 type veth && nsenter -V && curl -V',
  ]).then(
    () => undefined,
    (error: Error) => error.message.trim().split('\n').at(-1),
  );
}

function entering({ pid }: ChildProcess): string[] {
  return [`--target=${pid}`, '--user', '--net', '--mount', '--uts', '--preserve-credentials'];
}

async function hold(file: string, args: readonly string[]): Promise<ChildProcess> {
  const holder = spawn(file, [...args, ...HOLD], { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(holder.stdout, 'data');
  return holder;
}

export class Machines {
  /** The first has the bridge. */
  private constructor(private readonly holders: readonly ChildProcess[]) {}

  static async create(count: number): Promise<Machines> {
    const hub = await hold('unshare', NEW_NETWORK);
    const shell = (at: ChildProcess, script: string) => run('nsenter', [...entering(at), 'sh', '-ec', script]);
    await shell(hub, 'ip link add hub type bridge; ip link set hub up');
    const holders = [hub];
    for (let n = 1; n <= count; n++) {
      const holder = await hold('nsenter', [...entering(hub), 'unshare', '--net', '--mount', '--uts']);
      holders.push(holder);
      await shell(
        hub,
        `ip link add to${n} type veth peer name eth0 netns ${holder.pid}; ip link set to${n} master hub up`,
      );
      await shell(
        holder,
        `hostname n${n}; ip link set lo up; ip address add 10.0.0.${n}/24 dev eth0; ip link set eth0 up`,
      );
    }
    return new Machines(holders);
  }

  /** The arguments with which `nsenter` runs a program on machine `n`. */
  on(n: number): string[] {
    return entering(this.holders[n] as ChildProcess);
  }

  /** The path of the network namespace of machine `n`. */
  networkOf(n: number): string {
    return `/proc/${this.holders[n]?.pid}/ns/net`;
  }

  close(): void {
    for (const holder of this.holders) holder.stdin?.end();
  }
}
