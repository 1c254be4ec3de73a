/** What an action of the planner makes of a model. It follows `ladder/planned-change.ts`, which makes the real entries. */
import { type Action, type ActivateAction, type RemoveAction, takesPlaceOf } from '@understudy/membership';
import {
  type Model,
  type ModelMember,
  withLeader,
  withMembers,
  withNewMember,
  withoutMembers,
  withStandby,
} from './model.js';

export function carryOut(model: Model, action: Action): Model {
  switch (action.type) {
    case 'promote':
      return action.memberIds.reduce(promote, model);
    case 'swap': {
      const pinned = model.members.some(({ id, pinned }) => id === action.demoteId && pinned);
      const spare = { role: 'learner', promotion: 'auto', triggers: { join: false }, pinned: false } as const;
      return withMembers(withMembers(model, [action.promoteId], { role: 'voter', pinned }), [action.demoteId], spare);
    }
    case 'remove':
      return remove(model, action);
    case 'activate':
      return activate(model, action);
    case 'reserve': {
      const { registrationId, purpose, forMemberId, term } = action;
      const reservation = { token: model.lastId + 1, term, purpose, forMemberId };
      return { ...withStandby(model, registrationId, { reservation }), lastId: reservation.token };
    }
    case 'release':
      return withStandby(model, action.registrationId, { reservation: null });
    case 'forget': {
      const forgotten = new Set(action.registrationIds);
      return { ...model, standbys: model.standbys.filter(({ registrationId }) => !forgotten.has(registrationId)) };
    }
    case 'transfer-leadership':
      return withLeader(model, action.toId);
    case 'alarm': {
      const { alarm, memberId, raised } = action;
      const others = model.alarms.filter((one) => one.alarm !== alarm || one.memberId !== memberId);
      return { ...model, alarms: raised ? [...others, { alarm, memberId }] : others };
    }
    case 'fix-active-size':
      return withPolicy(model, { ...model.policy, activeSize: action.size }, true);
  }
}

/** A size that is set ends the protection of voters that an operator has made. */
export function withPolicy(model: Model, policy: Model['policy'], setsSize: boolean): Model {
  const members = setsSize ? model.members.map((member) => ({ ...member, pinned: false })) : model.members;
  return { ...model, policy, members };
}

function promote(model: Model, id: number): Model {
  const learner = model.members.find((member) => member.id === id) as ModelMember;
  const pinned = learner.pinned || model.members.some((old) => old.pinned && takesPlaceOf(learner, old));
  return withMembers(model, [id], { role: 'voter', pinned });
}

function remove(model: Model, { memberIds, automatic }: RemoveAction): Model {
  const isWithdrawn = (old: ModelMember): boolean =>
    old.draining || model.members.some((other) => takesPlaceOf(other, old));
  const removals = automatic ? [...model.removals, { atMs: model.nowMs, memberIds }] : model.removals;
  return { ...withoutMembers(model, memberIds, isWithdrawn), removals };
}

function activate(model: Model, { registrationId, purpose, forMemberId, promotion, triggers }: ActivateAction): Model {
  const standby = model.standbys.find((one) => one.registrationId === registrationId);
  if (standby === undefined) return model;
  const { key, name, peerUrls, zone, ordinal = null } = standby;
  const replaces = purpose === 'drain' ? forMemberId : 0;
  const how = { role: 'learner', origin: 'automation', promotion, triggers, replaces } as const;
  return withNewMember(model, { key, name, peerUrls, zone, ordinal, ...how });
}
