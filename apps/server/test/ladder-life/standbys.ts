// The leader's side of the standbys, without connections: a machine that runs without being a member registers, and one whose
// registration or address is a member's becomes that member.
import type { StandbyView } from '@understudy/membership';
import { formatId } from '@understudy/state-machine';
import type { NewReservation, StandbyRegistry } from '../../src/ladder/standbys/standby-registry.js';
import type { Cluster } from './cluster.js';
import type { Machine } from './machine.js';

const FIRST_REGISTRATION = 1_000_000;

export class LeaderStandbys implements StandbyRegistry {
  readonly #cluster: Cluster;
  #next = FIRST_REGISTRATION;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Lets the machines receive the configuration, and act on it. */
  machinesMove(): void {
    const { machines, tables, nowMs } = this.#cluster;
    for (const machine of machines) {
      if (tables.members.wasRemoved(machine.memberId)) machine.memberId = 0;
      if (machine.memberId !== 0 || !machine.up) continue;
      const activated = machine.registration === '' ? undefined : this.#activated(machine);
      if (activated !== undefined) machine.become(activated, nowMs + 1_000);
      else if (!this.#isListed(machine)) this.#register(machine);
    }
  }

  views(): readonly StandbyView[] {
    const { machines, tables, nowMs } = this.#cluster;
    const byRegistration = new Map(machines.map((machine) => [machine.registration, machine]));
    return tables.standbys.list().map((record): StandbyView => {
      const machine = byRegistration.get(record.registration);
      const connected = machine?.up ?? false;
      // Field by field, which is many times faster.
      return {
        registrationId: Number.parseInt(record.registration, 16),
        name: record.name,
        peerUrls: record.peerUrls,
        clientUrls: record.clientUrls,
        zone: record.zone,
        standbyOnly: record.standbyOnly,
        drained: record.drained,
        connected,
        lastSeenMs: connected ? nowMs : (machine?.heardAtMs ?? nowMs),
        protocol: record.protocol,
        failedActivations: record.failedActivations,
        reservation: record.reservation as StandbyView['reservation'],
      };
    });
  }

  whenConnected(): void {}

  /** Members whose machines run without their data. */
  lostMembers(): ReadonlySet<number> {
    const { machines, tables } = this.#cluster;
    const urls = new Set(machines.flatMap(({ up, memberId, peerUrl }) => (up && memberId === 0 ? [peerUrl] : [])));
    const lost = urls.size === 0 ? [] : tables.members.list().filter(({ peerUrls }) => urls.has(peerUrls[0] ?? ''));
    return new Set(lost.map(({ id }) => id));
  }

  async reserve({ registrationId, ...reservation }: NewReservation): Promise<void> {
    this.#check(this.#cluster.tables.standbys.reserve({ registration: formatId(registrationId), ...reservation }));
  }

  async release(registrationId: number, token: number): Promise<void> {
    this.#check(this.#cluster.tables.standbys.release({ registration: formatId(registrationId), token }));
  }

  async forget(registrationIds: readonly number[]): Promise<void> {
    this.#cluster.tables.standbys.forget({ registrations: registrationIds.map(formatId) });
  }

  #activated({ registration }: Machine): number | undefined {
    return this.#cluster.tables.members.list().find((record) => record.registration === registration)?.id;
  }

  #isListed({ registration }: Machine): boolean {
    return registration !== '' && this.#cluster.tables.standbys.get(registration) !== undefined;
  }

  #register(machine: Machine): void {
    const { members, standbys } = this.#cluster.tables;
    // Its address is still a member's: it lost that one's data, and has to wait until the member is gone.
    if (members.list().some(({ peerUrls }) => peerUrls.includes(machine.peerUrl))) return;
    machine.registration = formatId(this.#next++);
    const { registration, name, peerUrl, zone } = machine;
    const report = { registration, name, peerUrls: [peerUrl], clientUrls: [], zone, standbyOnly: false };
    standbys.register({ standbys: [{ ...report, protocol: { min: 1, max: 1 } }] }, members);
  }

  #check(outcome: { readonly ok: boolean; readonly reason?: string }): void {
    if (!outcome.ok) throw Object.assign(new Error(outcome.reason), { outcome: 'not-applied' });
  }
}
