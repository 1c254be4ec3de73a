/** What a machine says about itself on its peer port, in each of its modes. The host owns the sockets. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import type { ClusterReport } from '../records/member-view.js';
import { type Origin, originHeaders } from '../records/origin.js';
import { type ClusterMemory, machineHeaders, memoryHeaders, peerUrlIn } from './cluster-memory.js';
import { CALLER_HEADER } from './discovery.js';
import { answerForSecret, SECRET_HEADER } from './secret-comparison.js';

export interface EndpointMember {
  readonly memberId: string;
  /** Null until the member knows its cluster, and after it has left. */
  readonly clusterReport: () => ClusterReport | null;
}

export class PeerEndpoint<Backend extends EndpointMember = EndpointMember> {
  /** The URL under which the cluster knows this port; each answer names it. */
  advertisedUrl: string | undefined;
  /** The last machine that has announced its peer URL, with the address from which it has called. */
  caller: { readonly url: string; readonly address: string; readonly atMs: number } | null = null;
  /** Set while a member that was recovered or restored starts or runs; each answer names it. */
  origin: Origin | null = null;
  /** This machine's cluster secrets, with which callers compare theirs. */
  readonly #secrets: readonly Uint8Array[];
  /** At most one of the two is set. */
  #backend: Backend | null = null;
  #memory: (() => ClusterMemory) | null = null;

  constructor(secrets: readonly Uint8Array[]) {
    this.#secrets = secrets;
  }

  /** Null unless the machine is a member. */
  get backend(): Backend | null {
    return this.#backend;
  }

  /** The machine is a standby, or waits to bootstrap. It answers requests for a member with 404. */
  get isStandingBy(): boolean {
    return this.#memory !== null;
  }

  /** The cluster of a member, or the one that a standby remembers. Null if there is none; undefined between two modes. */
  get clusterId(): string | null | undefined {
    const memory = this.#memory?.();
    if (memory === undefined) return this.#backend?.clusterReport()?.clusterId;
    return memory.kind === 'remembers' ? memory.clusterId : null;
  }

  open(backend: Backend): void {
    this.#backend = backend;
    this.#memory = null;
  }

  standBy(memory: () => ClusterMemory): void {
    this.origin = null;
    this.#backend = null;
    this.#memory = memory;
  }

  /** To be called when a mode ends. */
  release(): void {
    this.#backend = null;
    this.#memory = null;
  }

  /** Notes the caller, and sets the headers that every answer has. Returns the caller's peer URL, if it gave one. */
  greet({ headers, socket }: IncomingMessage, response: ServerResponse): string | undefined {
    const url = peerUrlIn(headers[CALLER_HEADER]);
    const address = socket.remoteAddress?.replace(/^::ffff:/, '') ?? '';
    if (url !== undefined) this.caller = { url, address, atMs: performance.now() };
    const question = socket instanceof TLSSocket && socket.authorized ? undefined : headers[SECRET_HEADER]?.toString();
    const own: Record<string, string> = {
      ...(this.advertisedUrl ? machineHeaders({ peerUrl: this.advertisedUrl, memberId: this.#backend?.memberId }) : {}),
      ...(this.origin && originHeaders(this.origin)),
      ...(this.#memory && memoryHeaders(this.#memory())),
      ...(question !== undefined && { [SECRET_HEADER]: answerForSecret(this.#secrets, question) }),
    };
    for (const [name, value] of Object.entries(own)) response.setHeader(name, value);
    return url;
  }
}
