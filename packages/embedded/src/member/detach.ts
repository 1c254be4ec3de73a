/**
 * Takes the member out of a worker's process tree, which pm2 kills with the worker while others still need the member.
 * This program runs Node with its own arguments, reports an early exit, and exits when its standard input closes.
 */
import { spawn } from 'node:child_process';

spawn(process.execPath, process.argv.slice(2), { stdio: ['pipe', 'ignore', 'inherit'] }).on('exit', (code, signal) => {
  if (signal !== null) process.kill(process.pid, signal);
  process.exit(code ?? 1);
});
process.stdin.on('close', () => process.exit(0)).resume();
