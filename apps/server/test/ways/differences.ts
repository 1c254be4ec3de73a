/** Everything by which a client can tell the ways in apart. `docs/reference/clients.md` has the same table. */
import { ROLES, type Role } from './way.js';

type Row = readonly [subject: string, leader: string, follower: string, standby: string, learner: string];

// biome-ignore format: a table
export const DIFFERENCES = {
  http:         ['HTTP without credentials, with `--standby-mode=auto`',  'served', 'served',  'redirected', 'served'],
  header:       ['the member id in a response header',                    'own',    'own',     "leader's",   "leader's"],
  serializable: ['the data of a serializable range',                      'own',    'own',     "leader's",   'own'],
  metrics:      ['`/metrics` and probes on the client port',              'own',    'own',     "leader's",   'own'],
  hash:         ['`Hash` and `HashKV`',                                   'own',    'own',     "leader's",   'own'],
  moveLeader:   ['`MoveLeader`',                                          'served', 'refused', 'served',     'refused'],
  limits:       ['`--max-request-bytes` and `--max-txn-ops`',             'own',    'own',     "leader's",   "leader's"],
  stop:         ['a JSON stream when the machine stops',                  'error',  'error',   'cut off',    'error'],
  unread:       ['the memory budget for clients',                         'own',    'own',     'both',       'both'],
} as const satisfies Record<string, Row>;

export type Difference = keyof typeof DIFFERENCES;

export const expectedAt = (role: Role, difference: Difference) => DIFFERENCES[difference][1 + ROLES.indexOf(role)];
