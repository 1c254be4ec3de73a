// Shares the terminal of this process with a program under a lock. Ctrl-C reaches the whole process group, and the program
// decides what it means: a database prompt only cancels its query. A SIGINT that only this process gets must still stop the
// program. Node does not say who has sent a signal, so an idle process in the same group serves as a witness.
import { spawn } from 'node:child_process';
import { isatty } from 'node:tty';
import type { Terminal } from '../io.js';

export class ProcessTerminal implements Terminal {
  readonly isStdout = isatty(1);
  readonly isStderr = isatty(2);
  /** Defined while a program has Ctrl-C. */
  #endWitness: (() => Promise<boolean>) | undefined;
  #wasPressed = false;

  lendCtrlC(): () => Promise<boolean> {
    if (isatty(0)) this.#endWitness = startWitness();
    return async () => {
      const endWitness = this.#endWitness;
      this.#endWitness = undefined;
      return (await endWitness?.()) || this.#wasPressed;
    };
  }

  /** Whether the SIGINT that has just arrived was a Ctrl-C for the program. */
  async wasForProgram(): Promise<boolean> {
    const endWitness = this.#endWitness;
    if (endWitness === undefined) return false;
    this.#endWitness = startWitness();
    // It is set before the answer, since the program may end first. Any other SIGINT stops the program anyway.
    this.#wasPressed = true;
    return endWitness();
  }
}

/** The returned function ends the witness, and resolves to whether SIGINT had ended it before. False if there is no `cat`. */
function startWitness(): () => Promise<boolean> {
  const witness = spawn('cat', { stdio: ['pipe', 'ignore', 'ignore'] });
  const gotSigint = new Promise<boolean>((resolve) => {
    witness.on('error', () => resolve(false)).once('exit', (_code, signal) => resolve(signal === 'SIGINT'));
  });
  witness.stdin.on('error', () => undefined);
  return () => {
    witness.stdin.end();
    // Ctrl-Z may have stopped it.
    witness.kill('SIGCONT');
    return gotSigint;
  };
}
