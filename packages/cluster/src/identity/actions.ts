/**
 * What a machine does about another, for each result of `compare`. Two rules shape the table: a machine joins only a
 * cluster that its configuration names or that has admitted it at this address, and it never gives up writes that it
 * has acknowledged. `test/identity.test.ts` has the cases. Pure.
 */
import type { Relation } from './compare.js';

export type IdentityAction =
  /** Exchange entries with it, or forward clients to it. */
  | 'connect'
  | 'ignore'
  /** Keep running, and tell the operator. */
  | 'report'
  /** Fail the start, and leave the data as it is. */
  | 'refuse'
  /** Set the data aside, and become a standby of the other machine's cluster. */
  | 'stand-by';

export type Situation =
  /** A member starts at a new address, and its configuration does not name the other machine. */
  | 'uninvited'
  /** A member starts at a new address, and its configuration names the other machine. */
  | 'invited'
  /** A member starts at the address where it has run before. */
  | 'restarting'
  | 'running'
  | 'standby';

// biome-ignore format: the columns are aligned
export const ACTIONS: Readonly<Record<Relation, Readonly<Record<Situation, IdentityAction>>>> = {
  same:          { uninvited: 'refuse', invited: 'connect',  restarting: 'connect', running: 'connect', standby: 'connect' },
  original:      { uninvited: 'refuse', invited: 'stand-by', restarting: 'refuse',  running: 'report',  standby: 'report' },
  fork:          { uninvited: 'refuse', invited: 'refuse',   restarting: 'refuse',  running: 'report',  standby: 'report' },
  'cannot-tell': { uninvited: 'refuse', invited: 'refuse',   restarting: 'ignore',  running: 'report',  standby: 'report' },
  older:         { uninvited: 'ignore', invited: 'ignore',   restarting: 'ignore',  running: 'ignore',  standby: 'report' },
  successor:     { uninvited: 'ignore', invited: 'ignore',   restarting: 'ignore',  running: 'report',  standby: 'connect' },
  replacement:   { uninvited: 'refuse', invited: 'refuse',   restarting: 'refuse',  running: 'report',  standby: 'connect' },
  foreign:       { uninvited: 'ignore', invited: 'ignore',   restarting: 'ignore',  running: 'report',  standby: 'report' },
};
