/**
 * The command that raises the version of the cluster. It is never refused: a member of an earlier release stops at the
 * entry whatever its result, so the way back ends when it is committed.
 */

import type { RaiseVersion } from '@understudy/cluster/internal/tables';
import { versionedCodec } from '@understudy/store/internal';
import { NEWEST_CLUSTER_VERSION } from '../records/cluster-version.js';
import { tableCommand } from './command.js';
import { UnknownCommandError } from './unknown-command-error.js';

const COMMAND_VERSION = 1;

export const raiseVersion = tableCommand('ladder')({
  kind: 50,
  since: 3,
  codec: versionedCodec<RaiseVersion>(COMMAND_VERSION, 'command of the ladder'),
  apply: ({ version }, { ladder }) => {
    if (version > NEWEST_CLUSTER_VERSION) {
      throw new UnknownCommandError(
        `the cluster has raised its version to ${version}; this release supports ${NEWEST_CLUSTER_VERSION}`,
      );
    }
    ladder.raiseVersion(version);
    return { ok: true as const };
  },
});
