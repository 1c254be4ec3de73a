/** Commands that change the register of standbys. */
import {
  type ForgetStandbys,
  type RegisterStandbys,
  type ReleaseStandby,
  type ReserveStandby,
  standbyCodec,
} from '../records/standby-record.js';
import { NAMED_HISTORY_SINCE } from '../tables/standby-changes.js';
import { tableCommand } from './command.js';

const registerCommand = tableCommand('standbys');

export const registerStandbys = registerCommand({
  kind: 30,
  since: 1,
  codec: standbyCodec<RegisterStandbys>(),
  apply: (request, { standbys, members, ladder }) => {
    if (ladder.version >= NAMED_HISTORY_SINCE)
      for (const report of request.standbys) standbys.clearForeignHistory(report);
    return standbys.register(request, members);
  },
});

export const forgetStandbys = registerCommand({
  kind: 31,
  since: 1,
  codec: standbyCodec<ForgetStandbys>(),
  apply: (request, { standbys }) => standbys.forget(request),
});

export const reserveStandby = registerCommand({
  kind: 32,
  since: 1,
  codec: standbyCodec<ReserveStandby>(),
  apply: (request, { standbys }) => standbys.reserve(request),
});

export const releaseStandby = registerCommand({
  kind: 33,
  since: 1,
  codec: standbyCodec<ReleaseStandby>(),
  apply: (request, { standbys }) => standbys.release(request),
});
