/** Applies an action of the planner to a model, with the change that the leader would propose for it. */

import { plannedChange } from '@understudy/cluster/internal/ladder';
import { formatId } from '@understudy/cluster/internal/tables';
import type { Action } from '@understudy/membership';
import { type Model, withLeader } from './model.js';
import { withChange, withPolicy, withTables } from './table-changes.js';

export function carryOut(model: Model, action: Action): Model {
  switch (action.type) {
    case 'promote':
    case 'swap':
    case 'remove':
    case 'activate': {
      let { lastId } = model;
      // The model keeps times on its own clock, and reads none from the tables.
      const change = plannedChange(action, model.tables, { newId: () => ++lastId, epochMs: () => 0 });
      return withChange({ ...model, lastId }, change);
    }
    case 'reserve': {
      const { registrationId, purpose, forMemberId, term } = action;
      const token = model.lastId + 1;
      const request = { registration: formatId(registrationId), token, term, purpose, forMemberId };
      return withTables({ ...model, lastId: token }, ({ standbys }) => standbys.reserve(request));
    }
    case 'release': {
      const request = { registration: formatId(action.registrationId), token: action.token };
      return withTables(model, ({ standbys }) => standbys.release(request));
    }
    case 'forget': {
      const registrations = action.registrationIds.map(formatId);
      return withTables(model, ({ standbys }) => standbys.forget({ registrations }));
    }
    case 'transfer-leadership':
      return withLeader(model, action.toId);
    case 'alarm': {
      const { alarm, memberId, raised } = action;
      const others = model.alarms.filter((one) => one.alarm !== alarm || one.memberId !== memberId);
      return { ...model, alarms: raised ? [...others, { alarm, memberId }] : others };
    }
    case 'fix-active-size':
      return withAutomaticSize(model, action.size);
  }
}

export function withAutomaticSize(model: Model, activeSize: number): Model {
  return withPolicy(model, { ...model.policy, activeSize, activeSizeBy: 'automation' }, true);
}
