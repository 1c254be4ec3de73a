/**
 * What a machine does about another. Two rules shape the table: a machine joins only a cluster that its configuration
 * names or that has admitted it at this address, and it never gives up writes that it has acknowledged. Callers supply
 * the facts and execute the action. Pure.
 */
import assert from 'node:assert';
import type { Relation } from './compare.js';

export type IdentityAction =
  /** Exchange entries with it, or forward clients to it. */
  | 'connect'
  | 'ignore'
  /** Keep running, and tell the operator. */
  | 'report'
  /** Fail the start, and leave the data as it is. `defer` or `stand-by` for another machine takes precedence. */
  | 'refuse'
  /** Open the log, and ask again. */
  | 'defer'
  /** Set the data aside, and become a standby of the other machine's cluster. */
  | 'stand-by';

/** Each of the first four implies the one before it. */
export interface MemberFacts {
  /** The configuration leads to the other machine. */
  readonly named: boolean;
  /** The configuration names it as a cluster to join. */
  readonly joinable: boolean;
  /** The host settles conflicts with it. */
  readonly arbitrated: boolean;
  /** The host may give up data to settle them. */
  readonly autoRecover: boolean;
  /** The other machine's cluster has exactly one voter. */
  readonly oneVoter: boolean;
}

interface StartFacts extends MemberFacts {
  /** This member is an only voter whose log has not been read. Only the log can show that a fork is its original. */
  readonly logUnread: boolean;
  /** This member cannot lead alone, and its configuration names machines, which may be down or moving too. */
  readonly canWait: boolean;
}

/** The columns of the table, and the facts that each needs. */
export interface Situations {
  /** A member starts at a new address, and neither its configuration nor its cluster expects that. */
  readonly uninvited: StartFacts;
  /** A member starts at a new address, and its configuration or its cluster expects that. */
  readonly invited: StartFacts;
  /** A member starts at the address where it has run before. */
  readonly restarting: StartFacts;
  readonly running: MemberFacts & {
    /** The other machine has a leader. This member never had one, and no member that answers has one. */
    readonly onlyLeader: boolean;
  };
  /** A member has opened its log, and asks its last known peers. None of them names a leader of its cluster. */
  readonly resuming: {
    /** The other cluster has a member at a peer's address. */
    readonly replaced: boolean;
  };
  readonly standby: {
    /** The report lacks an initial member's directory, so it may come from another, very recent bootstrap. */
    readonly incomplete: boolean;
    /** No report of the standby's own cluster names a leader. */
    readonly leaderless: boolean;
  };
}

export type Situation = keyof Situations;
type Fact = { [S in Situation]: keyof Situations[S] }[Situation];
type Cell = IdentityAction | null;
type Row = readonly [Relation, readonly Fact[], readonly [Cell, Cell, Cell, Cell, Cell, Cell]];

const COLUMNS: readonly Situation[] = ['uninvited', 'invited', 'restarting', 'running', 'resuming', 'standby'];
/** The row does not apply in this situation. */
const _ = null;

// biome-ignore format: the columns are aligned
const TABLE: readonly Row[] = [
  // the other is  if                           uninvited   invited     restarting  running     resuming   standby
  ['same',        ['joinable', 'logUnread'],  ['defer',    _,          _,          _,          _,         _]],
  ['same',        ['named'],                  ['ignore',   _,          _,          _,          _,         _]],
  ['same',        ['canWait'],                ['ignore',   _,          _,          _,          _,         _]],
  ['same',        ['incomplete'],             [_,          _,          _,          _,          _,         'ignore']],
  ['same',        [],                         ['refuse',   'connect',  'connect',  'connect',  'connect', 'connect']],
  ['fork',        ['arbitrated'],             ['ignore',   'ignore',   'ignore',   'ignore',   _,         _]],
  ['fork',        ['joinable', 'logUnread'],  ['defer',    'defer',    'defer',    _,          _,         _]],
  ['fork',        [],                         ['refuse',   'refuse',   'refuse',   'report',   _,         _]],
  ['original',    ['joinable'],               [_,          'stand-by', _,          _,          _,         _]],
  ['original',    ['arbitrated', 'oneVoter'], ['ignore',   _,          'ignore',   'ignore',   _,         _]],
  ['original',    ['autoRecover'],            ['stand-by', _,          'stand-by', 'stand-by', _,         _]],
  ['original',    [],                         ['refuse',   'refuse',   'refuse',   'report',   _,         _]],
  ['cannot-tell', [],                         ['refuse',   'refuse',   'ignore',   'report',   _,         _]],
  ['older',       [],                         ['ignore',   'ignore',   'ignore',   'ignore',   _,         'report']],
  ['successor',   ['joinable', 'onlyLeader'], [_,          _,          _,          'stand-by', _,         _]],
  ['successor',   ['replaced'],               [_,          _,          _,          _,          'refuse',  _]],
  ['successor',   ['leaderless'],             [_,          _,          _,          _,          _,         'connect']],
  ['successor',   [],                         ['ignore',   'ignore',   'ignore',   'report',   'ignore',  'ignore']],
  ['foreign',     ['joinable', 'onlyLeader'], [_,          _,          _,          'stand-by', _,         _]],
  ['foreign',     [],                         ['ignore',   'ignore',   'ignore',   'report',   'ignore',  'report']],
];

/** The first row that applies decides. */
export function actionFor<S extends Situation>(relation: Relation, situation: S, facts: Situations[S]): IdentityAction {
  const holds: Partial<Record<Fact, boolean>> = facts;
  for (const [other, conditions, actions] of TABLE) {
    const action = actions[COLUMNS.indexOf(situation)];
    if (action && other === relation && conditions.every((fact) => holds[fact])) return action;
  }
  assert.fail(`the relation ${relation} cannot occur in the situation ${situation}`);
}
