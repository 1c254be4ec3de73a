/**
 * Handles SIGTERM and SIGINT from the first moment on. The first process of a container has no default action for them:
 * a signal that arrives before there is a handler is lost, and the container is killed after its grace period. So the
 * executable loads this file before the server, which takes a while to load.
 */

export type StopListener = (signal: NodeJS.Signals) => void;

/** A start may be interrupted at any moment: the disk is then in the same state as after a crash. */
let listener: StopListener = () => process.exit(0);

for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => listener(signal));

// Ignored, as by etcd. Otherwise Node opens its debugger to every local user at the first, and exits at the second.
for (const signal of ['SIGUSR1', 'SIGUSR2'] as const) process.on(signal, () => undefined);

/** Replaces the listener. */
export function onStopSignal(next: StopListener): void {
  listener = next;
}
