// Emits an event. An exception in a listener becomes an uncaught exception, as with every emitter, but does not stop
// the emitting code.
import type { EventEmitter } from 'node:events';

export function emitEvent(emitter: EventEmitter, event: string, ...args: readonly unknown[]): void {
  try {
    emitter.emit(event, ...args);
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
