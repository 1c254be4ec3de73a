/** A Kubernetes cluster inside of this process's namespaces, in which many releases run side by side. */
import { join } from 'node:path';
import type { Image } from '../container-image.js';
import { ControlPlane } from './control-plane.js';
import { Network } from './network.js';
import { Kubelet } from './node/kubelet.js';
import { serveKubelet } from './node/kubelet-server.js';

/** The tag of the released image. Every other name and tag stands for the image of this checkout. */
export const RELEASED_TAG = 'released';

/** The release of version 4. */
export interface Released {
  /** The folder of its chart. */
  readonly chart: string;
  readonly image: Image;
}

export interface LabParts {
  /** For everything that the lab writes. */
  readonly directory: string;
  readonly image: Image;
  /** Null if no scenario needs it. */
  readonly released: Released | null;
  /** The built `clients/go/writer`. */
  readonly writer: string;
}

export interface Lab {
  readonly network: Network;
  readonly plane: ControlPlane;
  readonly kubelet: Kubelet;
  readonly writer: string;
  readonly released: Released | null;
  readonly directory: string;
  /** For a shell in which helm and kubectl know this cluster and no other, with the namespace as the current one. */
  environment(namespace: string): NodeJS.ProcessEnv;
}

/** Many pods share few cores, and a login that takes some seconds is no fault of theirs. */
const PATIENT_CTL = ['COMMAND_TIMEOUT', 'DIAL_TIMEOUT', 'KEEPALIVE_TIME'].map((name) => `UNDERSTUDYCTL_${name}=30s`);

export async function startLab({ directory, image, released, writer }: LabParts): Promise<Lab> {
  const network = await Network.make(directory);
  const plane = new ControlPlane(directory);
  await plane.start();
  const pull = (name: string): Image => {
    const found = name.endsWith(`:${RELEASED_TAG}`) ? released?.image : image;
    if (found === undefined) throw new Error(`the image ${name} was not built`);
    return { ...found, config: { ...found.config, Env: [...found.config.Env, ...PATIENT_CTL] } };
  };
  const kubelet = new Kubelet({ api: plane.api, network, pull, directory });
  await kubelet.start();
  serveKubelet(kubelet, plane.certificate);
  const environment = (namespace: string): NodeJS.ProcessEnv => {
    return { ...process.env, HOME: join(directory, 'home'), KUBECONFIG: plane.kubeconfig(namespace) };
  };
  return { network, plane, kubelet, writer, released, directory, environment };
}
