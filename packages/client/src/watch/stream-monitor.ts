// Detects a gRPC stream that hangs while its connection works, as behind a proxy that has passed it to a frozen member.
import type { Connection } from '../connections/connection.js';
import { inBackground } from '../runtime/timers.js';

export interface MonitoredStream {
  readonly connection: Connection;
  readonly bytesRead: () => number;
  /** Makes the server send something on the stream. */
  readonly probe: () => void;
  readonly onSilent: () => void;
}

const PROBES = 2;

/** Calls `onSilent` within two `keepAliveMs` of the last byte. Returns a function that ends the monitoring. */
export function monitorStream(stream: MonitoredStream, keepAliveMs: number): () => void {
  let bytesRead = 0;
  // The stream's first request counts as a probe.
  let unanswered = 1;
  let isOverdue = false;
  const check = async (): Promise<void> => {
    if (bytesRead !== stream.bytesRead()) {
      [bytesRead, unanswered, isOverdue] = [stream.bytesRead(), 0, false];
    } else if (isOverdue) {
      stream.onSilent();
    } else {
      const before = bytesRead;
      unanswered += 1;
      stream.probe();
      if (unanswered >= PROBES && (await isClear(stream.connection))) isOverdue = bytesRead === before;
    }
  };
  const timer = inBackground(setInterval(check, keepAliveMs / 2));
  return () => clearInterval(timer);
}

/** False if a probe may just be stuck behind the client's own calls: a later request has no answer either. */
async function isClear(connection: Connection): Promise<boolean> {
  return connection.session.pendingCalls === 0 || (await connection.status().catch(() => undefined)) !== undefined;
}
