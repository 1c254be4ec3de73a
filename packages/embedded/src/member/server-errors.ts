/** The server's errors and advice for an app, which has the options of `join`, and neither flags nor `ctl`. */
import type { ConfigError, Environment } from '@understudy/server';

/** The server's names for the options of `join`. */
const OPTION_NAMES = new Map([
  ['listenPeerUrls', 'port'],
  ['initialAdvertisePeerUrls', 'host'],
  ['listenClientUrls', 'clientUrl'],
  ['advertiseClientUrls', 'clientUrl'],
  ['dataDir', 'dir'],
  ['join', 'peers'],
  ['bootstrapExpect', 'expectedCopies'],
]);

const UNUSABLE_DATA =
  'Keep that folder, and start this copy with an empty dir: it gets the data from the other copies. If they have none, restore dir from a backup';

export const STANDBY_ADVICE = {
  votersUnreachable: 'start those copies, or check the network to their port',
  otherCluster: 'check that peers lists only copies of this app; to join them, start this copy with an empty dir',
} as const satisfies Environment['standbyAdvice'];

export function errorForApp(error: unknown): unknown {
  const { option = '', detail, finding } = error as ConfigError;
  if (finding !== undefined) return new Error(`dir: ${finding}. ${UNUSABLE_DATA}`, { cause: error });
  const name = OPTION_NAMES.get(option);
  return name === undefined ? error : new Error(`${name}: ${detail}`, { cause: error });
}
