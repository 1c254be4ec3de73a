/** grpc.health.v1.Health: whether writes and linearizable reads would be served from here now. */
import {
  type HealthCheckRequest,
  type HealthCheckResponse,
  HealthService,
  MaintenanceService,
  RpcError,
  ServingStatus,
  StatusCode,
  services,
} from '@understudy/protocol';
import type { ServiceTableBuilder, TypedStreamHandler } from '@understudy/rpc-server';

/** How often a watch of health checks the state. */
const CHECK_INTERVAL_MS = 1000;
const KNOWN: ReadonlySet<string> = new Set(['', ...services.map(({ typeName }) => typeName)]);

/** Each gives a reason, or null, and never rejects. */
export interface HealthSource {
  /** The member's own checks of /readyz, without those of its process. */
  whyNotServing(): Promise<string | null>;
  whyUnhealthy(): Promise<string | null>;
}

export function addHealthService(table: ServiceTableBuilder, source: HealthSource): void {
  const { check, watch } = HealthService.methods;
  const status = async (service: string): Promise<ServingStatus> => {
    // Operators need this service most while writes are refused.
    const reason = await (service === MaintenanceService.typeName ? source.whyNotServing() : source.whyUnhealthy());
    return reason === null ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  };
  table.add(check, async ({ service }) => {
    if (!KNOWN.has(service)) throw new RpcError(StatusCode.NOT_FOUND, `unknown service ${service.slice(0, 200)}`);
    return { status: await status(service) };
  });
  table.addStream(watch, (sink) => new HealthWatch(sink, status));
}

interface Sink {
  send(message: HealthCheckResponse): boolean;
}

class HealthWatch implements TypedStreamHandler<HealthCheckRequest> {
  readonly #sink: Sink;
  readonly #status: (service: string) => Promise<ServingStatus>;
  #lastSent: ServingStatus | null = null;
  #timer: NodeJS.Timeout | null = null;

  constructor(sink: Sink, status: (service: string) => Promise<ServingStatus>) {
    this.#sink = sink;
    this.#status = status;
  }

  onMessage({ service }: HealthCheckRequest): void {
    if (!KNOWN.has(service)) {
      this.#sink.send({ status: ServingStatus.SERVICE_UNKNOWN });
      return;
    }
    this.#timer ??= setInterval(() => void this.#check(service), CHECK_INTERVAL_MS);
    void this.#check(service);
  }

  onDrain(): void {
    // There is one message per change, so no back-pressure is needed.
  }

  onHalfClose(): void {
    // The client sends one request, and then only receives.
  }

  onClose(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
  }

  async #check(service: string): Promise<void> {
    const status = await this.#status(service);
    if (status === this.#lastSent || this.#timer === null) return;
    this.#lastSent = status;
    this.#sink.send({ status });
  }
}
