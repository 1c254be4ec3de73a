/** A compiled example, which runs in a temporary folder. Its processes end with the test. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { onTestFinished } from 'vitest';

export class Program {
  readonly #path: string;
  /** The working directory of its processes, and their temporary one. */
  readonly folder: string;

  constructor(path: string, folder: string) {
    this.#path = path;
    this.folder = folder;
  }

  /** Puts other ports in the place of those that the example has in its code. */
  async replacePorts(fixed: readonly number[], ports: readonly number[]): Promise<void> {
    const code = await readFile(this.#path, 'utf8');
    const pattern = new RegExp(`\\b(${fixed.join('|')})\\b`, 'g');
    await writeFile(
      this.#path,
      code.replace(pattern, (port) => String(ports[fixed.indexOf(Number(port))])),
    );
  }

  start(args: readonly (string | number)[] = [], variables: Readonly<Record<string, string>> = {}) {
    const env = { ...process.env, FORCE_COLOR: '0', TMPDIR: this.folder, ...variables };
    const child = spawn(process.execPath, [this.#path, ...args.map(String)], { cwd: this.folder, env });
    const closed = once(child, 'close');
    const printed = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].setEncoding('utf8').on('data', (text) => {
        printed[name] += text;
      });
    }
    onTestFinished(async () => {
      child.kill();
      await closed;
    });
    return {
      stdin: child.stdin,
      printed,
      /** Resolves to the standard output when the process ends. Rejects if it fails. */
      async output(): Promise<string> {
        const [code, signal] = await closed;
        if (code !== 0) throw new Error(`the example exited with ${signal ?? code}:\n${printed.stderr}`);
        return printed.stdout;
      },
    };
  }
}
