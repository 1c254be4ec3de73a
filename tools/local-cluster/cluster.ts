// `npm start`: three voters, a failover learner and a standby on loopback, as five real processes, for trying
// Understudy out. It starts them, shows what they decide and warn of, prints their roles whenever these change, and
// stops them all on Ctrl-C. It never restarts a process that ended.
import { setTimeout as delay } from 'node:timers/promises';
import { ROOT } from '../npm-scripts/src/root.mjs';
import {
  CLUSTER_HELP,
  type ClusterOptions,
  HOST,
  type MemberPlan,
  parseClusterOptions,
  USUAL_PORT,
} from './src/cluster-options.js';
import { addFailoverLearner, type MemberStatus, readClusterStatus } from './src/cluster-status.js';
import { DataFolder, shellPath } from './src/data-folder.js';
import { openFrontPort } from './src/front-port.js';
import { readable, shownLine } from './src/log-lines.js';
import { type MemberExit, MemberProcess } from './src/member-process.js';
import { formatTable, tableSignature } from './src/member-table.js';
import { type Colour, createPaint } from './src/paint.js';
import { isPortFree } from './src/ports.js';

const SLOW_START_MS = 30_000;
/** A Ctrl-C in a terminal reaches the members too; this is how long they may take to end by themselves. */
const TERMINAL_GRACE_MS = 5_000;
const STOP_DEADLINE_MS = 10_000;
const COLOURS: readonly Colour[] = ['cyan', 'yellow', 'magenta', 'blue', 'green'];

export interface ClusterTimings {
  /** The time between two status requests. */
  readonly pollMs: number;
  /**
   * A signal may have reached the whole process group, and a member that gets a second one stops at once instead of
   * cleanly. So the members get this time to end by themselves.
   */
  readonly groupGraceMs: number;
  /** Signals closer together than this count as one Ctrl-C that arrived twice, since npm passes it on as well. */
  readonly sameSignalMs: number;
}

const TIMINGS: ClusterTimings = { pollMs: 500, groupGraceMs: 1_000, sameSignalMs: 500 };

const paint = createPaint(process.stdout, process.env);

/** Returns the exit code when everything has ended. */
export async function main(args: readonly string[], timings = TIMINGS): Promise<number> {
  const parsed = parseClusterOptions(args, process.env, ROOT);
  if (parsed.kind === 'help') {
    console.log(CLUSTER_HELP);
    return 0;
  }
  if (parsed.kind === 'refused') {
    console.error(parsed.text);
    return 2;
  }
  const taken = await findTakenPort(parsed.options);
  if (taken !== undefined) {
    console.error(taken);
    return 1;
  }
  return new LocalCluster(parsed.options, timings).run();
}

async function findTakenPort({ members, port: front }: ClusterOptions): Promise<string | undefined> {
  const ports = members.flatMap(({ name, clientPort, peerPort }) => [
    { port: clientPort, use: `the client port of ${name}` },
    { port: peerPort, use: `the peer port of ${name}` },
  ]);
  for (const { port, use } of front === undefined ? ports : [{ port: front, use: 'the port for clients' }, ...ports]) {
    if (await isPortFree(HOST, port)) continue;
    return `port ${port}, ${use}, is in use on ${HOST}: is another cluster running here?`;
  }
  return undefined;
}

class LocalCluster {
  private readonly members: MemberProcess[];
  private readonly stopped = new AbortController();
  private forced: string[] = [];
  private stopping = false;
  private readonly folder: DataFolder;
  /** As they were last read; empty before. */
  private roles: readonly MemberStatus[] = [];

  constructor(
    private readonly options: ClusterOptions,
    private readonly timings: ClusterTimings,
  ) {
    const { dataDir, server } = options;
    this.folder = new DataFolder(dataDir);
    const age = this.folder.isNew ? 'new' : 'carrying on with the';
    console.log(`five machines on ${HOST}; ${age} data in ${shellPath(dataDir)}, with the logs in NAME.log`);
    const deps = {
      printLine: (name: string, line: string) => this.printLine(name, line),
      onExit: (member: MemberProcess, exit: MemberExit) => this.onExit(member, exit),
    };
    this.members = options.members.map((plan) => new MemberProcess(deps, plan, server));
  }

  async run(): Promise<number> {
    const allExited = Promise.all(this.members.map(({ exited }) => exited));
    const onSignal = this.signalHandler();
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, onSignal);
    const { port } = this.options;
    const front = port === undefined ? undefined : openFrontPort(HOST, port, () => this.clientPorts());
    try {
      const watching = this.watch();
      await allExited;
      this.stopped.abort();
      await watching;
    } finally {
      front?.close();
      this.folder.noteLeader(undefined);
      for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.off(signal, onSignal);
    }
    if (!this.stopping) {
      console.error(paint('red', 'every member has ended'));
      return 1;
    }
    if (this.forced.length > 0) console.log(`killed, since they did not stop in time: ${this.forced.join(', ')}`);
    console.log(`stopped; npm start carries on with the data in ${shellPath(this.options.dataDir)}`);
    return 0;
  }

  /** Prints the table and the commands to try when all machines are there, and the table again whenever a role changes. */
  private async watch(): Promise<void> {
    const startedAt = Date.now();
    let seen = '';
    let printed: string | undefined;
    while (!this.stopped.signal.aborted && !this.stopping) {
      this.roles = (await readClusterStatus(this.options.members)) ?? [];
      const pids = new Map(this.members.map(({ plan, pid }) => [plan.clientUrl, pid]));
      this.folder.noteLeader(pids.get(this.leader?.clientUrl ?? ''));
      const isSlow = Date.now() - startedAt > SLOW_START_MS;
      const isDue = printed !== undefined || isSlow || this.isComplete();
      await this.completeLadder();
      // A role is printed when two status requests agree, since an election passes through short-lived states.
      const signature = tableSignature(this.roles);
      if (isDue && signature === seen && signature !== printed && !this.stopping) {
        console.log(
          `\n${signature === '' ? paint('red', 'no voter answers') : formatTable(this.roles, pids, paint)}\n`,
        );
        if (printed === undefined) this.printWhatToTry();
        printed = signature;
      }
      seen = signature;
      await delay(this.timings.pollMs, undefined, { signal: this.stopped.signal }).catch(() => undefined);
    }
  }

  private get leader(): MemberStatus | undefined {
    return this.roles.find(({ role }) => role === 'leader');
  }

  /** Every machine that runs has the role that it keeps. */
  private isComplete(): boolean {
    const hasRole = ({ plan, pid }: MemberProcess): boolean =>
      pid === undefined || this.roles.some(({ name, role }) => name === plan.name && !role.startsWith('no'));
    return this.leader !== undefined && this.folder.hasLearner && this.members.every(hasRole);
  }

  /** The cluster first treats this machine as a standby; it is made a learner once, at the first start. */
  private async completeLadder(): Promise<void> {
    const { leader, folder, roles } = this;
    const learner = this.options.members.find(({ firstRole }) => firstRole === 'failover learner');
    const role = roles.find(({ name }) => name === learner?.name)?.role;
    if (folder.hasLearner || leader === undefined || learner === undefined || role === undefined) return;
    // The answer to an earlier request may have come too late.
    if (role !== 'standby' || (await addFailoverLearner(leader.clientUrl, learner.peerUrl))) folder.noteLearner();
  }

  /** Those that are best for clients first. */
  private clientPorts(): number[] {
    const order = ['leader', 'voter', 'no leader'];
    const rank = ({ name }: MemberPlan): number => {
      const at = order.indexOf(this.roles.find((member) => member.name === name)?.role ?? '');
      return at < 0 ? order.length : at;
    };
    return [...this.options.members].sort((a, b) => rank(a) - rank(b)).map(({ clientPort }) => clientPort);
  }

  private printWhatToTry(): void {
    const { port, members } = this.options;
    const ports = port === undefined ? members.map(({ clientPort }) => clientPort) : [port];
    const endpoints = `export UNDERSTUDYCTL_ENDPOINTS=${ports.map((each) => `${HOST}:${each}`).join(',')}`;
    const lines = [
      ...(port === USUAL_PORT ? [] : [endpoints]),
      'npx ctl put hello world',
      'npx ctl get hello',
      'npx ctl status',
      `kill -9 $(cat ${shellPath(this.folder.leaderFile)})     # another machine takes its place`,
    ];
    console.log(`see the cluster in a browser: http://${HOST}:${ports[0]}/console\n`);
    console.log('try in a second terminal, in this folder (Ctrl-C here stops all five):\n');
    console.log(lines.map((line) => `  ${line}\n`).join(''));
  }

  private printLine(name: string, line: string): void {
    this.folder.log(name, line);
    const shown = shownLine(line);
    const index = this.options.members.findIndex((plan) => plan.name === name);
    if (shown !== undefined) console.log(`${paint(COLOURS[index] ?? 'dim', `${name} |`)} ${shown}`);
  }

  private onExit({ plan }: MemberProcess, { how, lastLines }: MemberExit): void {
    if (this.stopping) return;
    // The system may give its pid to another process.
    if (this.leader?.name === plan.name) this.folder.noteLeader(undefined);
    const file = shellPath(this.folder.writeConfig(plan));
    console.error(paint('red', `\n${plan.name} ${how}`));
    if (lastLines.length > 0)
      console.error(`  its last lines:\n${lastLines.map((line) => `    ${readable(line)}`).join('\n')}`);
    console.error('  to start it again, in another terminal:');
    console.error(`    node ${shellPath(this.options.server)} --name=${plan.name} --config-file=${file}\n`);
  }

  private signalHandler(): (signal: NodeJS.Signals) => void {
    let firstAt = 0;
    return (signal) => {
      if (!this.stopping) {
        this.stopping = true;
        firstAt = Date.now();
        void this.stop(signal);
      } else if (Date.now() - firstAt > this.timings.sameSignalMs) {
        this.killAll();
      }
    };
  }

  private async stop(signal: NodeJS.Signals): Promise<void> {
    console.log('\nstopping');
    const allExited = Promise.all(this.members.map(({ exited }) => exited));
    const patience = (ms: number) => Promise.race([allExited, delay(ms, undefined, { ref: false })]);
    await patience(signal === 'SIGINT' && process.stdin.isTTY ? TERMINAL_GRACE_MS : this.timings.groupGraceMs);
    for (const member of this.members) member.signal('SIGTERM');
    await patience(STOP_DEADLINE_MS);
    this.killAll();
  }

  private killAll(): void {
    for (const member of this.members) {
      if (member.pid === undefined) continue;
      this.forced.push(member.plan.name);
      member.signal('SIGKILL');
    }
  }
}
