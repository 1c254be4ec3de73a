/** A transport that delays the control lane, which carries the votes, from a peer's connection until a check has passed. */

import type { Transport, TransportHandlers } from '@understudy/raft-node';

interface VoteCheck {
  /** Once it is false, it stays false. */
  isNeeded(): boolean;
  /** If it resolves with false, the lane stays closed. Never rejects. */
  mayVote(): Promise<boolean>;
  onStop(): void;
}

export function holdVotes(transport: Transport, check: VoteCheck): Transport {
  return {
    start: (handlers) => transport.start(holding(handlers, check)),
    setPeers: (peers) => transport.setPeers(peers),
    send: (to, lane, frame) => transport.send(to, lane, frame),
    ...(transport.sendParts && { sendParts: transport.sendParts.bind(transport) }),
    sendSnapshot: (to, header, chunks, signal) => transport.sendSnapshot(to, header, chunks, signal),
    peerStatus: (id) => transport.peerStatus(id),
    stop: () => {
      check.onStop();
      return transport.stop();
    },
  };
}

function holding(handlers: TransportHandlers, check: VoteCheck): TransportHandlers {
  /** Null while the lane is open. */
  let held: { readonly from: number; readonly frame: Uint8Array }[] | null = null;
  const release = (mayVote: boolean): void => {
    if (!mayVote) return;
    const frames = held ?? [];
    held = null;
    for (const { from, frame } of frames) handlers.onFrame(from, 'control', frame);
  };
  return {
    ...handlers,
    onFrame: (from, lane, frame) => {
      if (held !== null && lane === 'control') held.push({ from, frame });
      else handlers.onFrame(from, lane, frame);
    },
    onConnected: (peer, lane) => {
      if (lane === 'control' && held === null && check.isNeeded()) {
        held = [];
        void check.mayVote().then(release);
      }
      handlers.onConnected(peer, lane);
    },
    onDisconnected: (peer, lane, cause) => {
      // A frame must not arrive after the end of its stream.
      if (lane === 'control') held &&= held.filter(({ from }) => from !== peer);
      handlers.onDisconnected(peer, lane, cause);
    },
  };
}
