/** Enforces the rows of `CONDITIONS` that have a gate, for calls and streams alike. */
import {
  ElectionService,
  etcdErrors,
  isReadOnlyCall,
  KVService,
  LeaseService,
  LockService,
  type MethodDescriptor,
  RpcError,
  type RpcStatus,
  StatusCode,
} from '@understudy/protocol';
import {
  CONDITIONS,
  type Condition,
  type ConditionCode,
  type GatedCalls,
  listConditions,
} from '@understudy/protocol/internal';
import type { Call } from '@understudy/rpc-server';
import { STATE_LOST } from '../member/errors.js';
import { DETECTORS } from '../member/health/detectors.js';
import type { Member } from '../member/member.js';
import { REVISION_PENDING } from '../member/pending-raise.js';
import { isDataMethod, refusalByMigration } from '../migration/migration-gate.js';
import { isNodeLocal, isServedByLearner, refusalByLearner } from './learner-methods.js';

type GatedCode = {
  [Code in ConditionCode]: (typeof CONDITIONS)[Code] extends { gate: string } ? Code : never;
}[ConditionCode];

/** Throws an RpcError if a condition holds that blocks the call. The request of a stream is empty. */
type Gate = (member: Member, method: MethodDescriptor, request: object, call: Call) => void;

const WRITABLE: ReadonlySet<string> = new Set(
  [KVService, LeaseService, LockService, ElectionService].map(({ typeName }) => typeName),
);

const CALLS: Record<GatedCalls, (method: MethodDescriptor, request: object, member: Member) => boolean> = {
  'client calls': (method) => !isNodeLocal(method),
  'calls that need the state': needsState,
  'calls for voters': (method, request, { isReader }) => !isServedByLearner(method, request, isReader),
  'data calls': isDataMethod,
  'data calls that need the leader': (method, request) =>
    WRITABLE.has(method.service) && !isServedByLearner(method, request, false),
  'data writes and lease renewals': (method, request) =>
    method.kind === 'unary'
      ? WRITABLE.has(method.service) && !isReadOnlyCall(method, request)
      : method.path === LeaseService.methods.leaseKeepAlive.path,
};

const REFUSALS: Record<GatedCode, (method: MethodDescriptor, call: Call) => RpcStatus> = {
  'no-data': () => ({
    code: StatusCode.UNAVAILABLE,
    text: 'understudy: this member has not received the data yet; retry later, or ask another member',
    retryable: true,
    outcome: 'not-applied',
  }),
  'state-lost': () => STATE_LOST,
  learner: refusalByLearner,
  migrating: refusalByMigration,
  'revision-pending': () => REVISION_PENDING,
  'second-leader': () => ({
    code: StatusCode.UNAVAILABLE,
    text: 'understudy: a copy of this only voter leads more voters; use that cluster, or stop it. Serializable reads still work here',
    retryable: true,
    outcome: 'not-applied',
  }),
  'auth-pending': () => ({
    code: StatusCode.UNAVAILABLE,
    text: 'understudy: authentication is not enabled yet; a leader enables it, as --initial-root-password-file asks',
    retryable: true,
    outcome: 'not-applied',
  }),
  withheld: () => etcdErrors.noLeader,
};

export const checkArrival: Gate = gateOf('arrival');
export const checkExecution: Gate = gateOf('execution');

export function needsState(method: MethodDescriptor): boolean {
  return method.permission !== 'none' && !isNodeLocal(method);
}

function gateOf(stage: Condition['gate']): Gate {
  const rows = listConditions()
    .flatMap(({ code, gate }) => (gate === stage ? (code as GatedCode) : []))
    .map((code) => ({ detect: DETECTORS[code], blocks: CALLS[CONDITIONS[code].blocks], refusal: REFUSALS[code] }));
  return (member, method, request, call) => {
    for (const row of rows) {
      if (row.detect(member) !== null && row.blocks(method, request, member))
        throw RpcError.from(row.refusal(method, call));
    }
  };
}
