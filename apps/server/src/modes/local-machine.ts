/** The server's process, as `@understudy/cluster` sees it. */

import type { Dials, LocalMachine } from '@understudy/cluster/internal';
import type { Config } from '../config/config.js';
import type { Environment } from '../environment.js';
import type { ForwardingPort } from '../forwarding/forwarding-port.js';
import { identityOptions } from '../member/identity-options.js';
import type { ServerMachine } from '../member/open/open-member-log.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { Logger } from '../telemetry/logger.js';

export interface MachineDeps extends Pick<LocalMachine, 'setAside' | 'surveys'> {
  readonly environment: Environment;
  readonly logger: Logger;
  readonly peerPort: PeerPort;
  readonly clientPort: ForwardingPort;
}

export function localMachine(deps: MachineDeps, config: Config): ServerMachine {
  const { logger, environment, peerPort, setAside, surveys } = deps;
  return {
    logger,
    environment,
    setAside,
    surveys,
    options: identityOptions(config),
    disk: environment.disk,
    endpoint: peerPort,
    dials: () => dialsOf(deps),
  };
}

function dialsOf({ peerPort: { dial }, clientPort }: MachineDeps): Dials {
  return { peer: dial, client: clientPort.dialTls === undefined ? dial : clientPort.dial };
}
