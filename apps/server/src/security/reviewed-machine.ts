/** A running machine as the security review sees it. Pure. */
import { formatId } from '@understudy/cluster/internal/tables';
import type { MemberView, problemOf, StandbyView } from '@understudy/membership';
import { type MachineSecurity, PortSecurity } from '@understudy/protocol';
import { listensLocally, usesTls } from '../net/address-kinds.js';

export interface ReviewedMachine {
  readonly subject: NonNullable<Parameters<typeof problemOf>[1]>;
  readonly role: MemberView['role'] | 'standby' | 'standby-only';
  /** Undefined if the machine has not reported yet. */
  readonly report: MachineSecurity | undefined;
  /** Its ports, without `localUrls`. */
  readonly client: PortSecurity;
  readonly peer: PortSecurity;
  /** Plain client URLs that the operator has opened for apps on that machine. */
  readonly localUrls: readonly string[];
}

export function reviewedMachine(
  machine: MemberView | StandbyView,
  clientUrls: readonly string[],
  report: MachineSecurity | undefined,
): ReviewedMachine {
  const { name, peerUrls, inspection } = machine;
  const isMember = 'id' in machine;
  const role = isMember ? machine.role : machine.standbyOnly ? 'standby-only' : 'standby';
  const client = report?.clients ?? {
    ...publishedPort(clientUrls),
    // A port is compared as one with TLS only if its CAs are known. The profile can show that it has none.
    hasTls: clientUrls.some(usesTls) && inspection?.profile?.requiresClientCertificates === false,
  };
  const peer = report?.peers ?? publishedPort(peerUrls);
  // A member sends all clients to the URL that it publishes. A standby keeps its local port when it is activated.
  const sharedUrls = isMember && machine.origin !== 'automation' && !clientUrls.some(usesTls) ? clientUrls : [];
  const localUrls = client.plainUrls.filter((url) => listensLocally(url) && !sharedUrls.includes(url));
  return {
    subject: isMember ? { name, id: machine.id } : { name, registration: formatId(machine.registrationId) },
    role,
    report,
    client: without(client, localUrls),
    // Nobody dials a machine that never becomes a member.
    peer: role === 'standby-only' ? without(peer, peer.plainUrls.filter(listensLocally)) : peer,
    localUrls,
  };
}

function publishedPort(urls: readonly string[]): PortSecurity {
  return PortSecurity.create({ plainUrls: urls.filter((url) => !usesTls(url)) });
}

function without(port: PortSecurity, urls: readonly string[]): PortSecurity {
  return { ...port, plainUrls: port.plainUrls.filter((url) => !urls.includes(url)) };
}
