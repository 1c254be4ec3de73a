/** The way out after a majority of the voters is lost for good. */

import { systemDisk } from '@understudy/store';
import { hasLog } from '../bootstrap/probe.js';
import { toClusterError } from '../channel/to-cluster-error.js';
import { type DataDirectory, finishReplacement } from '../directory/data-directory.js';
import { recoverMember } from '../directory/recover-member.js';
import { DirectoryError } from '../runtime/errors.js';
import { ClusterStateMachine } from '../state/cluster-state-machine.js';
import { type ReplicaOptions, resolveStorage } from './options.js';
import { recoveredTerm } from './recovered-term.js';

export interface Recovery {
  /** The last entry that was kept. Whatever the lost voters committed after it is gone. */
  readonly lastIndex: number;
  /** The last entry that was known to be committed. Later ones are applied too, but may never have been acknowledged. */
  readonly knownCommitted: number;
}

/**
 * Makes a stopped voter or learner the only voter of a new cluster, with everything in its log. Its standbys follow it;
 * the other former members must start with empty directories. It works on a copy of the directory, so if it rejects, with
 * ClusterError, nothing has changed.
 */
export async function recoverReplica(options: Pick<ReplicaOptions, 'directory' | 'state'>): Promise<Recovery> {
  const { dataDir, state: factory } = resolveStorage(options);
  const openState = async (copy: DataDirectory) => ({ state: await ClusterStateMachine.open(factory, copy.state) });
  try {
    await finishReplacement(dataDir);
    if (!(await hasLog(dataDir, systemDisk)))
      throw new DirectoryError(`${dataDir} has no log: recover a voter or a learner`);
    return await recoverMember(dataDir, {
      readApplied: async (copy) => {
        const { state } = await openState(copy);
        await state.close();
        return state.durable;
      },
      openState,
      termAfter: recoveredTerm,
      finish: async ({ lastIndex, knownCommitted }) => ({ lastIndex, knownCommitted }),
      refuse: (message) => new DirectoryError(message),
    });
  } catch (error) {
    throw toClusterError(error);
  }
}
