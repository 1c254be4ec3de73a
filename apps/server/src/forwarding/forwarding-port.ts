/**
 * The client port of a process that changes its mode. Forwarding belongs to the port and not to a mode, so clients
 * notice no change: between two modes it goes on, and a connection that was accepted for forwarding stays forwarded
 * until it ends. Once the machine votes, gRPC clients without a token are asked to reconnect.
 */

import type { EventEmitter } from 'node:events';
import type { StandbyLoop } from '@understudy/cluster/internal/machine';
import type { Dial } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import {
  answerProbe,
  CertificateRelay,
  type ClientBackend,
  type ClientMemory,
  ClientPort,
  type DescriptorReserve,
  forwardingBackend,
  type HttpRoutes,
  type ProbeSource,
  type TlsCertificates,
} from '@understudy/rpc-server';
import { withTimeout } from '@understudy/waiting';
import { secretsIn } from '../config/cluster-secret.js';
import type { Config } from '../config/config.js';
import { hostGuard } from '../config/host-names.js';
import { peerTimeoutMs } from '../config/peer-timeout.js';
import type { Network } from '../environment.js';
import { usesTls } from '../net/address-kinds.js';
import { dialTlsOf, verifiedBy } from '../net/dial.js';
import type { Logger } from '../telemetry/logger.js';
import { VERSION_REPORT } from '../version.js';
import { AnonymousDial } from './anonymous-dial.js';
import { clientTargets } from './client-target.js';
import { askVoter, ForwardingCheck } from './forwarding-check.js';
import { OlderMembers } from './older-members.js';
import { portOptions } from './port-options.js';
import { TargetVerifier } from './target-verifier.js';
import { TrustedCallers } from './trusted-callers.js';
import { LIVENESS_TIMEOUT_MS, UnreachableMembers } from './unreachable-members.js';

/** A standby or a member, as far as forwarding needs it. */
export interface ClusterSource {
  readonly cluster: ClusterReport | null;
  /** Whether the port is to forward clients when this mode ends. */
  readonly forwards: boolean;
  readonly votes?: boolean;
  /** Client URLs in `cluster` that get no calls. */
  readonly shunnedUrls: readonly string[];
  /** Client URLs of the standbys that the cluster trusts; only members know them. */
  readonly standbyUrls?: readonly string[];
  /** Whom a standby waits for, if no member answers it. */
  readonly outage?: string | null;
  /** Called when nothing of this mode serves clients any more. */
  close?(): void;
}

/** How long open calls may take at a member that was removed, or at a standby that stops. */
const LINGER_MS = 1000;

const BETWEEN_MODES: ProbeSource = {
  version: VERSION_REPORT,
  live: () => true,
  notReady: async () => 'starting',
  metrics: () => Promise.reject(new Error('starting')),
};

export class ForwardingPort extends ClientPort {
  /** Decides whether the machine at an address may get calls. */
  readonly verify: TargetVerifier['verify'];
  readonly memory: ClientMemory;
  readonly callers = new TrustedCallers();
  /** Called before the targets of a call are chosen. */
  beforeForwarding: () => void = () => undefined;
  readonly #logger: Logger;
  readonly #network: Network;
  readonly #reserve: DescriptorReserve;
  #livenessMs = LIVENESS_TIMEOUT_MS;
  readonly #unreachable = new UnreachableMembers();
  readonly #older = new OlderMembers();
  #relay: CertificateRelay | undefined;
  #check: ForwardingCheck | null = null;
  #forwarder: ClientBackend | null = null;
  #source: ClusterSource | null = null;
  /** The standby that this machine is, or was last. */
  #standby: Pick<StandbyLoop, 'registration'> | null = null;
  /** The backend of the present member; null if there is none. */
  #member: ClientBackend | null = null;
  /** Functions that close the backends of former members. */
  readonly #lingering = new Set<() => void>();
  /** Each resolves when a forwarded request or connection has ended. */
  readonly #forwarded = new Set<Promise<void>>();
  readonly #targetsIn = keepLastResult((cluster: ClusterReport | null, ...shunnedUrls: string[]) => {
    const atPeerPorts = this.#network.connectAsClient !== undefined;
    return clientTargets(cluster, shunnedUrls, atPeerPorts);
  });
  readonly #parse = keepLastResult((...urls: string[]) => urls.map((url) => new URL(url)));

  constructor(
    logger: Logger,
    network: Network,
    peerDial: () => Dial,
    reserve: DescriptorReserve,
    memory: ClientMemory,
    routes?: HttpRoutes,
  ) {
    super(VERSION_REPORT, undefined, routes, memory);
    this.memory = memory;
    this.#logger = logger;
    this.#network = network;
    this.#reserve = reserve;
    const verifier = new TargetVerifier({ logger, peerDial, cluster: () => this.cluster });
    this.verify = async (target, identity) => {
      if (!(await verifier.verify(target, identity))) return false;
      if (this.certificates?.files.clientCertAuth) await this.#older.note(target, identity, this.dial);
      return true;
    };
  }

  /** Forwards logins by certificate, and accepts them. Undefined without TLS, and before `forwardLogins`. */
  get relay(): CertificateRelay | undefined {
    return this.#relay;
  }

  /** A peer certificate is no proof, since its CA may also sign the certificates of clients. */
  forwardLogins(config: Config, peerCertificates: TlsCertificates | null): void {
    const { certificates } = this;
    if (certificates === null) return;
    const secrets = secretsIn(config.clusterSecret);
    this.#relay = new CertificateRelay({
      certificates,
      keys: () => [...secrets, peerCertificates?.issuerKey ?? []].flat(),
      keyAdvice: `give all machines the same ${peerCertificates?.issuerKey ? 'cluster folder' : '--cluster-secret-file'}`,
      refusalAt: this.#older.refusalAt,
    });
  }

  /** The options for dialling the client ports of other machines. */
  get dial(): Dial {
    const { connectAsClient, connect, lookup } = this.#network;
    return { tls: dialTlsOf(this.certificates), connect: connectAsClient ?? connect, lookup };
  }

  /** The cluster as the current mode knows it, or as the previous one did. */
  get cluster(): ClusterReport | null {
    return this.#source?.cluster ?? null;
  }

  /** The client URLs of all machines that this one knows, members first. */
  readonly machineUrls = (): string[] => [
    ...(this.cluster?.members.flatMap(({ clientUrls }) => clientUrls) ?? []),
    ...(this.#source?.standbyUrls ?? []),
  ];

  standBy(config: Config, standby: StandbyLoop, probes: ProbeSource): void {
    this.#standby = standby;
    this.follow(config, {
      forwards: true,
      get cluster() {
        return standby.cluster;
      },
      get outage() {
        return standby.outage;
      },
      get shunnedUrls() {
        return [...config.advertiseClientUrls, ...standby.foreignUrls];
      },
    });
    this.#forward(probes);
    this.#check = config.standbyMode === 'redirect' ? null : this.#newCheck(config, standby);
  }

  /** Null unless this is a standby that forwards. */
  get check(): Pick<ForwardingCheck, 'fault' | 'whyNotReady'> | null {
    return this.#check;
  }

  /** It dials with the certificate that the standby's callers get. */
  #newCheck({ listenClientUrls, statefulSet }: Config, standby: StandbyLoop): ForwardingCheck {
    const { certificates } = this;
    const verifiesCallers = Boolean(certificates?.files.trustedCaFile) && listenClientUrls.some(usesTls);
    // A rollout that stops requiring client certificates may begin with a standby, and would wait for it for ever.
    const showsCertificate = verifiesCallers || this.callers.hasLocalApps || statefulSet !== null;
    const { tls } = certificates === null || showsCertificate ? this.dial : new AnonymousDial(certificates);
    return new ForwardingCheck({
      targets: () => this.targets(),
      isRegistered: () => standby.registered,
      ask: (url) => askVoter(url, tls, verifiedBy(this.verify, this.dial)),
      onChange: (fault) => {
        if (fault === null) this.#logger.info('this standby can forward clients again');
        else this.#logger.warn({ code: 'cannot-forward' }, `this standby cannot forward clients: ${fault}`);
      },
    });
  }

  #stopCheck(): void {
    this.#check?.stop();
    this.#check = null;
  }

  /** From now on, `source` says where clients are forwarded to. */
  follow(config: Config, source: ClusterSource): void {
    this.#livenessMs = peerTimeoutMs(config, LIVENESS_TIMEOUT_MS);
    this.#source = source;
    this.#stopCheck();
    if (this.#forwarder !== null) return;
    const { certificates } = this;
    const trusted = this.#newForwarder(config);
    this.#forwarder =
      certificates === null
        ? trusted
        : this.callers.divide(certificates, trusted, this.#newForwarder(config, new AnonymousDial(certificates)));
  }

  #newForwarder(config: Config, anonymous?: AnonymousDial): ClientBackend {
    return forwardingBackend(
      {
        guard: hostGuard(config, this.machineUrls),
        logger: this.#logger,
        reserve: this.#reserve,
        ...verifiedBy(this.verify, this.dial),
        tls: (anonymous ?? this.dial).tls,
        relay: this.#relay,
        routes: this.routes,
        targets: () => {
          this.beforeForwarding();
          return this.#parse(...this.targets());
        },
        servesDirectly: () => this.#member !== null && this.#source?.votes === true,
        standby: () => this.#standby?.registration ?? '1',
        onConnection: (target, connection) => {
          this.#unreachable.track(target, connection);
          anonymous?.track(connection);
        },
        outage: () => this.#source?.outage ?? anonymous?.refusal ?? null,
      },
      { ...portOptions(config), mode: config.standbyMode },
    );
  }

  /** Client URLs, the leader's first. */
  targets(): readonly string[] {
    return this.#targetsIn(this.cluster, ...(this.#source?.shunnedUrls ?? []));
  }

  leaderChanged(): void {
    this.#unreachable.cutExcept(
      this.cluster?.leaderId === '' ? undefined : this.targets()[0],
      this.dial,
      this.#livenessMs,
    );
  }

  /** The member was removed: new connections are forwarded, and it keeps the open ones until `release`. */
  forwardNewConnections(): void {
    this.#forward(BETWEEN_MODES);
  }

  override open(backend: ClientBackend, probes: ProbeSource): void {
    this.#member = backend;
    super.open(backend, probes);
  }

  override release(): void {
    const member = this.#member;
    const source = this.#source;
    const forwards = source?.forwards === true;
    this.#member = null;
    if (forwards) this.#forward(BETWEEN_MODES);
    else super.release();
    if (member === null) return;
    if (forwards) this.#linger(member, source);
    else source?.close?.();
  }

  override async close(): Promise<void> {
    this.#stopCheck();
    if (this.#forwarded.size > 0) {
      this.drain();
      this.#forwarder?.drain();
      await withTimeout(Promise.all(this.#forwarded), LINGER_MS);
    }
    for (const close of this.#lingering) close();
    this.#forwarder?.close();
    return super.close();
  }

  #linger(member: ClientBackend, source: ClusterSource): void {
    const close = (): void => {
      clearTimeout(timer);
      this.#lingering.delete(close);
      member.close();
      source.close?.();
    };
    const timer = setTimeout(close, LINGER_MS);
    this.#lingering.add(close);
    member.drain();
  }

  #track<Forwarded extends EventEmitter>(forwarded: Forwarded): Forwarded {
    const ended = new Promise<void>((resolve) => forwarded.once('close', resolve));
    this.#forwarded.add(ended);
    void ended.then(() => this.#forwarded.delete(ended));
    return forwarded;
  }

  /** The forwarder outlives the backend that is made here. */
  #forward(probes: ProbeSource): void {
    const forwarder = this.#forwarder;
    if (forwarder === null) return;
    const backend: ClientBackend = {
      onRequest: (request, response) => {
        if (probes === BETWEEN_MODES && answerProbe(probes, request, response)) request.resume();
        else forwarder.onRequest(request, this.#track(response));
      },
      onUpgrade: (request, socket, head) => forwarder.onUpgrade(request, this.#track(socket), head),
      onHttp2: (socket) => forwarder.onHttp2(this.#track(socket)),
      drain: () => undefined,
      close: () => undefined,
    };
    super.open(backend, probes);
  }
}

/** Wraps a pure function, so that it runs again only when an argument differs from that of the previous call. */
function keepLastResult<Args extends readonly unknown[], Result>(
  compute: (...args: Args) => Result,
): (...args: Args) => Result {
  let last: { readonly args: Args; readonly result: Result } | undefined;
  return (...args) => {
    if (last?.args.length !== args.length || last.args.some((arg, at) => arg !== args[at])) {
      last = { args, result: compute(...args) };
    }
    return last.result;
  };
}
