/** The server's encoding of the stream between a standby and a member: native RPC, on the peer port. */
import type { ConnectToMember } from '@understudy/cluster/internal/machine';
import type { Dial } from '@understudy/cluster/internal/peers';
import { StandbyService } from '@understudy/protocol';
import { RpcSocket } from '../net/rpc-socket.js';
import { REGISTER_PATH } from '../peers/peer-routes.js';

const MAX_FRAME_BYTES = 4 * 1024 * 1024;

export function connectByRpc(dial: Dial): ConnectToMember {
  return (peerUrl) => {
    const socket = new RpcSocket(`${peerUrl}${REGISTER_PATH}`, dial, { maxFrameBytes: MAX_FRAME_BYTES });
    const stream = socket.session.stream(StandbyService.methods.register);
    return { stream, opened: socket.opened, closed: socket.closed, close: (reason) => socket.close(reason) };
  };
}
