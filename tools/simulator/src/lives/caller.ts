/** Sends single requests to the services of a machine, each with a deadline, and has their outcomes checked. */
import { KVService, type RangeResponse, RpcError, StatusCode } from '@understudy/protocol';
import { keyStateOf } from '../clients/key-states.js';
import type { ClientOutcome, ClientRequest } from '../clients/request.js';
import type { Step } from '../clients/workload.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import { rangeOf } from '../state/requests.js';
import { detailOf, isUnique } from './operations.js';
import type { Promises } from './promises.js';
import type { Referee } from './referee.js';

/** Beyond its deadline. */
const GRACE_MS = 2_000;
const UNKNOWN: ClientOutcome = { kind: 'unknown' };
/** The state refuses such a command after it is committed; `state-machine-safety` checks that it is right to. */
const REFUSED_BY_STATE: readonly StatusCode[] = [StatusCode.NOT_FOUND, StatusCode.OUT_OF_RANGE];

export class Caller {
  /** Requests that have an outcome. */
  answered = 0;
  private requests = 0;

  constructor(
    private readonly fleet: Fleet,
    private readonly referee: Referee,
    private readonly promises: Promises,
  ) {}

  async ask(machine: Machine, step: Exclude<Step, { kind: 'renew' }>, timeoutMs: number): Promise<ClientOutcome> {
    const { checks, linearizable } = this.referee;
    const request: ClientRequest = {
      ...(step.kind === 'write' ? { ...step, key: '', end: '' } : { ...step, operation: null }),
      number: ++this.requests,
      member: machine.memberId,
      invokedAt: this.fleet.clock.now,
      floor: linearizable.told,
    };
    checks.onInvoke(request);
    const ends = step.kind === 'write' ? this.promises.begins(`write ${request.number}`, machine, timeoutMs) : null;
    // A machine without power never answers.
    const gaveUp = this.fleet.pause(timeoutMs + GRACE_MS).then(() => UNKNOWN);
    const answered = machine.call((peer) => this.call(peer, request, timeoutMs)).catch(outcomeOf);
    const outcome = await Promise.race([answered, gaveUp]);
    ends?.();
    this.answered++;
    if (outcome.kind === 'done') this.referee.count(`answered: ${request.operation?.kind ?? request.kind}`);
    checks.onOutcome(request, outcome);
    return outcome;
  }

  private async call({ dispatcher }: Peer, asked: ClientRequest, timeoutMs: number): Promise<ClientOutcome> {
    const { end, key, kind, operation } = asked;
    if (operation === null) {
      const range = { ...rangeOf(key, end, 0), serializable: kind === 'stale-read' };
      const read = (await dispatcher.unary(KVService.methods.range, range, { raw: null, timeoutMs })) as RangeResponse;
      return { kind: 'done', revision: revisionOf(read), kvs: read.kvs.map(keyStateOf), changed: false };
    }
    const { method, raw, request } = this.referee.operations.toCall(operation);
    const call = { raw, timeoutMs };
    if (!isUnique(operation) && dispatcher.forwarder?.takes(method, request, call)) return { kind: 'not-applied' };
    // A member also forwards a call if it learns of its removal meanwhile, unless the call was forwarded to it.
    const answer = await dispatcher.unary(method, request, isUnique(operation) ? call : { ...call, forwardedBy: '' });
    const changed = operation.kind === 'put' || detailOf(answer) > 0;
    return { kind: 'done', revision: revisionOf(answer), kvs: [], changed };
  }
}

function revisionOf(answer: object): number {
  return (answer as Pick<RangeResponse, 'header'>).header?.revision ?? 0;
}

function outcomeOf(error: unknown): ClientOutcome {
  const isCertain =
    error instanceof RpcError && error.outcome === 'not-applied' && !REFUSED_BY_STATE.includes(error.code);
  return isCertain ? { kind: 'not-applied' } : UNKNOWN;
}
