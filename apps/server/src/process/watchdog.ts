/**
 * Periodically tells systemd that the event loop is alive (`WatchdogSec=`). The messages must not depend on a leader or on
 * the disk: a restart repairs neither, and would take a voter from a cluster that is already short of them.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { MAX_TIMER_MS } from '@understudy/waiting';
import type { Logger } from '../telemetry/logger.js';

type Variables = Readonly<Record<string, string | undefined>>;

/** This rate tolerates two consecutive late or lost messages. */
const MESSAGES_PER_PERIOD = 4;
/**
 * One message for each line, until this process exits. A shell starts the program, since starting one from here holds up
 * the event loop: the longer, the more memory the state takes.
 */
const SENDER = 'while read -r line; do systemd-notify WATCHDOG=1; done';

/** Does nothing if systemd does not watch this process. Runs until the process exits. */
export function feedWatchdog(logger: Logger, env: Variables): void {
  const periodMs = Number(env['WATCHDOG_USEC']) / 1000;
  const watched = env['WATCHDOG_PID'] ?? String(process.pid);
  if (!(periodMs > 0) || watched !== String(process.pid)) return;
  const warn = (reason: string): void => logger.warn({ reason }, "could not send a message to systemd's watchdog");
  let sender: ChildProcessWithoutNullStreams | null = null;
  const feed = (): void => {
    try {
      if (sender?.stdin.writable !== true) sender = startSender(env, warn);
      sender.stdin.write('\n');
    } catch (error) {
      sender = null;
      warn((error as Error).message);
    }
  };
  logger.info({ periodMs }, "systemd's watchdog is on: its messages need NotifyAccess=all");
  setInterval(feed, Math.min(MAX_TIMER_MS, periodMs / MESSAGES_PER_PERIOD)).unref();
  feed();
}

/** Throws if the process has no file descriptors left. */
function startSender(env: Variables, warn: (reason: string) => void): ChildProcessWithoutNullStreams {
  const sender = spawn('/bin/sh', ['-c', SENDER], { env });
  sender.on('error', ({ message }) => warn(message));
  sender.stdin.on('error', ({ message }) => warn(message));
  createInterface({ input: sender.stderr }).on('line', warn);
  return sender;
}
