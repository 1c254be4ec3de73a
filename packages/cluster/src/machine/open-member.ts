/** The start of a member, in its one order: directory, decision, log, state, identity, node, services. */

import assert from 'node:assert';
import type { WalLevelDeps } from '@understudy/wal-level';
import type { MemberPlan, StandbyPlan, Wait } from '../bootstrap/decision.js';
import { hasLog, readDiskState } from '../bootstrap/probe.js';
import { dataDirectoryOf, finishReplacement, makeDirectory } from '../directory/data-directory.js';
import { readOrigin } from '../directory/origin-files.js';
import { StartCheck } from '../member/identity/start-check.js';
import type { LocalMachine } from '../member/local-machine.js';
import { closeLog, createLog, type OpenedLog, resumeLog } from '../member/member-log.js';
import { startMember } from '../member/start-member.js';
import { Tasks } from '../member/tasks.js';
import { explainStandBy } from '../peers/identity-messages.js';
import { Rejections } from '../peers/rejection.js';
import { hasLeft } from '../tables/has-left.js';
import { clusterReport, type MemberState } from '../tables/member-state.js';
import type { MachineHost, MemberHost } from './host.js';
import type { MemberMode } from './member-mode.js';
import type { Exclusion } from './mode.js';

/** The reason for a start within a running process; both are null at the start of the process. */
export interface StartContext {
  /** For a standby that was activated: how to start in its empty directory. */
  readonly activation: MemberPlan | null;
  /** In words, how another member found out that the directory is an older copy of itself. */
  readonly rolledBack: string | null;
}

type ExcludedMember = Exclusion & { readonly memberId: number };

type Host<Mode extends MemberMode> = Pick<MachineHost<Mode>, 'prepareMember' | 'newDecider'>;

/** If the machine is not a member, resolves with what it is instead. Then, and if it rejects, nothing is left open. */
export async function openMember<Mode extends MemberMode>(
  machine: LocalMachine,
  machineHost: Host<Mode>,
  { activation, rolledBack }: StartContext,
): Promise<Mode | ExcludedMember | StandbyPlan | Wait> {
  const { disk, options } = machine;
  const { dataDir } = options;
  await finishReplacement(dataDir, disk);
  const host = await machineHost.prepareMember({ isBootstrap: activation?.isFounding === true });
  try {
    // Even a standby has this folder: it shows that a log can be created, and offline commands find it empty, not missing.
    await makeDirectory(dataDirectoryOf(dataDir).wal, dataDir, disk);
    // A start may take long, and former voters may ask meanwhile.
    machine.endpoint.origin = await readOrigin(dataDir, disk);
    const check = await StartCheck.begin(machine);
    if (await hasLog(dataDir, disk)) return await start(machine, host, check, null, rolledBack);
    const decision = activation ?? (await machineHost.newDecider(await readDiskState(dataDir, disk), false)());
    if (decision.kind === 'refuse') throw decision.error;
    if (decision.kind === 'standby' || decision.kind === 'wait') return decision;
    assert(decision.kind !== 'ask', 'the host has decided without the answers of the other machines');
    const isNew = decision.kind !== 'reopen' && !(await host.restore?.(decision));
    if (!isNew) machine.endpoint.origin = await readOrigin(dataDir, disk);
    return await start(machine, host, check, isNew ? decision : null, null);
  } catch (error) {
    throw (await host.explain?.(error)) ?? error;
  }
}

/** With a `plan`, it creates the log. The log locks the directory. */
async function start<Mode extends MemberMode>(
  machine: LocalMachine,
  host: MemberHost<Mode>,
  check: StartCheck,
  plan: MemberPlan | null,
  rolledBack: string | null,
): Promise<Mode | ExcludedMember> {
  let syncs = 0;
  const wal: WalLevelDeps = {
    directory: dataDirectoryOf(machine.options.dataDir).wal,
    disk: machine.disk,
    onSync: (durationMs, bytes) => {
      syncs += 1;
      host.onLogSync?.(durationMs, bytes);
    },
  };
  if (plan !== null) await host.checkIds?.(plan);
  if (plan !== null) await host.beforeNewLog?.(plan);
  const created = plan && (await createLog(machine, wal, host.logOptions, plan));
  const log = created?.log ?? (await host.openLog(wal, host.logOptions));
  let close = (): Promise<unknown> => closeLog(log);
  try {
    const opened = created ?? (await resumeLog(machine, log, rolledBack, () => host.checkIds?.(log.identity)));
    const state = await host.openState(opened);
    close = () => state.close().finally(() => closeLog(log));
    const excluded = await findExclusion(opened, state, check);
    if (excluded !== null) return close().then(() => excluded);

    const { address } = check;
    const rejections = new Rejections();
    const replaced = Promise.withResolvers<Error>();
    const parts = { ...opened, state, address, onRejected: rejections.report, onReplaced: replaced.resolve };
    const member = await startMember(machine, host.nodeSettings(state), parts);
    const tasks = new Tasks({ node: member.node, config: machine.options });
    close = () => {
      tasks.stop();
      machine.release();
      return Promise.allSettled([member.node.stop(), member.knownFile.close()]);
    };
    // The node may have failed before there was a listener.
    if (member.node.failure !== null) throw member.node.failure;
    // Any number of tasks listen to the node.
    member.node.setMaxListeners(0);
    const identity = { secondLeader: null };
    const mode = host.serve({ machine, member, tasks, identity, address, rejections, logProgress: () => syncs });
    await mode.open();
    void replaced.promise.then((error) => mode.refuse(error));
    return mode;
  } catch (error) {
    // The first error is the cause; one from closing must not replace it.
    await close().catch(() => undefined);
    throw error;
  }
}

async function findExclusion(
  { log, plan, isUnlisted }: OpenedLog,
  state: MemberState,
  check: StartCheck,
): Promise<ExcludedMember | null> {
  const { memberId, clusterId } = log.identity;
  // Unless another member confirms the removal, those that stay may still need this vote: see `MemberRejection`.
  if (hasLeft(memberId, state) && isUnlisted) {
    const report = clusterReport(clusterId, state, 0);
    return { kind: 'removed', cluster: report && { ...report, founders: plan.founders ?? {} }, memberId };
  }
  const original = await check.beforeStart(log, state, plan);
  return original ? { kind: 'set-aside', cluster: original.report, memberId, reason: explainStandBy(original) } : null;
}
