/**
 * Tells systemd that the service has started (`Type=notify`). The message is a datagram to a unix socket, which Node cannot
 * send; systemd's own tool can.
 */
import { execFile } from 'node:child_process';
import type { Logger } from '../telemetry/logger.js';
import { feedWatchdog } from './watchdog.js';

/** Does nothing if systemd does not wait for the message. `user` is the id of this process's user. */
export function notifyReady(
  logger: Logger,
  env: Readonly<Record<string, string | undefined>>,
  user = process.getuid?.(),
): void {
  if ((env['NOTIFY_SOCKET'] ?? '') === '') return;
  // Only root may send the message in the name of this process, and by default systemd ignores all others.
  if (user !== 0)
    logger.info('telling systemd that this service has started: a unit with User= needs NotifyAccess=all');
  execFile('systemd-notify', ['--ready'], { env }, (error) => {
    if (error !== null) logger.warn({ err: error }, 'could not tell systemd that this service has started');
  });
  // systemd's watchdog begins with that message.
  feedWatchdog(logger, env);
}
