// A shell that stays open, so that variables, functions and background jobs last from one block of a page to the next.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { SERVER_BIN, waitUntil } from '@understudy/testbed';
import { onTestFinished } from 'vitest';

const CTL = fileURLToPath(new URL('../../../../apps/ctl/bin/understudyctl.js', import.meta.url));
const PROMPT = '<prompt>\n';
/** The shell leads a process group. The trap ends its jobs even if the test's process is killed. */
const PROFILE = `
  trap 'kill -9 -$$' EXIT
  node() { "$NODE" "$@"; }
  ctl() { node "$CTL" --command-timeout=60s "$@"; }
  understudy() { exec "$NODE" "$SERVER_BIN" "$@"; }
`;

export class Terminal {
  /** Everything that was printed since the last input. */
  output = '';
  private readonly shell: ChildProcessWithoutNullStreams;

  /** The terminal closes with the test. */
  constructor(cwd: string, endpoint: string) {
    const env = { ...process.env, NODE: process.execPath, CTL, SERVER_BIN, UNDERSTUDYCTL_ENDPOINTS: endpoint };
    this.shell = spawn('sh', { cwd, env, detached: true });
    const closed = once(this.shell, 'close');
    this.shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.output += text;
    });
    this.shell.stdin.write(PROFILE);
    onTestFinished(async () => {
      this.shell.stdin.end();
      await closed;
    });
  }

  /** Returns what the commands have printed when they end, errors included. */
  async run(commands: string): Promise<string> {
    this.type(`{ ${commands}\n} </dev/null 2>&1; printf '${PROMPT}'`);
    await waitUntil(`the end of ${commands}`, () => this.output.includes(PROMPT));
    return this.output.replace(PROMPT, '');
  }

  /** For commands that run until Ctrl-C. */
  start(commands: string): void {
    this.type(`{ ${commands}\n} 2>&1 &`);
  }

  private type(input: string): void {
    this.output = '';
    this.shell.stdin.write(`${input}\n`);
  }
}
