/** Deployments that are created, rolled out and deleted. Each step resolves when the pods have followed. */
import type { ControlPlane } from './control-plane.js';
import { deployment, type Pod, service } from './objects.js';
import type { SimulatedNodes } from './simulated-nodes.js';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
const SERVICES = '/api/v1/namespaces/default/services';
const OLD_IMAGE = 'app:1';
const NEW_IMAGE = 'app:2';

export class Workload {
  readonly #plane: ControlPlane;
  readonly #nodes: SimulatedNodes;
  readonly #replicas: number;

  constructor(plane: ControlPlane, nodes: SimulatedNodes, replicas: number) {
    this.#plane = plane;
    this.#nodes = nodes;
    this.#replicas = replicas;
  }

  async create(name: string): Promise<void> {
    await this.#plane.api.call('POST', SERVICES, service(name));
    await this.#plane.api.call('POST', DEPLOYMENTS, deployment(name, this.#replicas, OLD_IMAGE));
    await this.#untilRunning(name, OLD_IMAGE);
  }

  async rollOut(name: string): Promise<void> {
    await this.#plane.api.call('PATCH', `${DEPLOYMENTS}/${name}`, deployment(name, this.#replicas, NEW_IMAGE));
    await this.#untilRunning(name, NEW_IMAGE);
  }

  async delete(name: string): Promise<void> {
    await this.#plane.api.call('DELETE', `${DEPLOYMENTS}/${name}`);
    await this.#plane.until(`the pods of ${name} are gone`, () => this.#podsOf(name).length === 0);
  }

  #untilRunning(name: string, image: string): Promise<void> {
    return this.#plane.until(`all pods of ${name} run ${image}`, () => {
      const pods = this.#podsOf(name);
      return (
        pods.length === this.#replicas &&
        pods.every(({ spec, status }) => status.phase === 'Running' && spec.containers[0].image === image)
      );
    });
  }

  #podsOf(name: string): Pod[] {
    return this.#nodes.pods.filter(({ metadata }) => metadata.name.startsWith(`${name}-`));
  }
}
