/**
 * The lab's network: one bridge in the network namespace of this process, which has no route out. Each pod has a
 * namespace on that bridge, and an address that no pod had before.
 */
import { writeFile } from 'node:fs/promises';
import { run } from '../run.js';

/** Of the control plane and of all nodes. */
export const NODE_ADDRESS = '10.77.0.1';
export const API_PORT = 6443;
export const SERVICE_RANGE = '10.96.0.0/16';
export const API_SERVICE_ADDRESS = '10.96.0.1';
/** The first answers from the API at once. The second keeps answers for 30 s, also "no such name", as many clusters do. */
export const RESOLVERS = { fresh: NODE_ADDRESS, cached: '10.77.0.2' } as const;
/** DNS serves both, so a namespace can stand for a Kubernetes cluster with a domain of its own. */
export const CLUSTER_DOMAINS = { usual: 'cluster.local', other: 'corp.example' } as const;

/** The DNS settings that a kubelet gives to a pod. */
export interface PodDns {
  readonly resolver: string;
  readonly clusterDomain: string;
}

const SET_UP = `
  ip link set lo up
  mkdir -p /run/netns
  mount -t tmpfs tmpfs /run/netns
  ip link add hub address 02:00:00:00:77:01 up type bridge
  ip address add ${RESOLVERS.fresh}/16 dev hub
  ip address add ${RESOLVERS.cached}/16 dev hub
  ip route add ${SERVICE_RANGE} dev hub
  echo 1 > /proc/sys/net/ipv4/ip_forward
  mount --bind "$1" /etc/resolv.conf
  nft 'add table lab; add set lab cut { type ipv4_addr; flags interval; }
    add chain lab input { type filter hook input priority 0; }; add rule lab input ip saddr @cut tcp dport ${API_PORT} drop'
`;

export interface PodNetwork {
  readonly address: string;
  /** The file of its namespace. */
  readonly file: string;
  remove(): Promise<void>;
}

export class Network {
  /** By namespace of Kubernetes: the third byte of its addresses, and the last one that was given out. */
  readonly #subnets = new Map<string, { readonly number: number; host: number }>();

  /** The process must have namespaces of its own for network and mounts. */
  static async make(directory: string): Promise<Network> {
    const resolver = `${directory}/resolv.conf`;
    await writeFile(resolver, `nameserver ${RESOLVERS.fresh}\n`);
    await shell(SET_UP, resolver);
    return new Network();
  }

  async connect(namespace: string): Promise<PodNetwork> {
    const subnet = this.#subnet(namespace);
    subnet.host += 1;
    const [name, address] = [`pod${subnet.number}x${subnet.host}`, `10.77.${subnet.number}.${subnet.host}`];
    // Hairpin mode lets a pod reach itself through a service.
    await shell(`
      ip netns add ${name}
      ip link add ${name} master hub up type veth peer name eth0 netns ${name}
      ip link set ${name} type bridge_slave hairpin on
      printf '%s\n' 'link set lo up' 'address add ${address}/16 dev eth0' 'link set eth0 up' \
        'route add default via ${NODE_ADDRESS}' | ip -netns ${name} -batch -`);
    return { address, file: `/run/netns/${name}`, remove: () => shell(`ip link del ${name}; ip netns del ${name}`) };
  }

  /** While `during` runs, what the pods of the namespace send to the API server is dropped. */
  async withoutApi(namespace: string, during: () => Promise<void>): Promise<void> {
    const element = `element lab cut { 10.77.${this.#subnet(namespace).number}.0/24 }`;
    await run(['nft', `add ${element}`], '/');
    await during().finally(() => run(['nft', `delete ${element}`], '/'));
  }

  /** Whether kube-proxy sends the connections of a service to this address. */
  async isEndpoint(address: string): Promise<boolean> {
    return (await run(['nft', 'list table ip kube-proxy'], '/')).includes(`dnat to ${address}:`);
  }

  #subnet(namespace: string): { readonly number: number; host: number } {
    const subnet = this.#subnets.get(namespace) ?? { number: this.#subnets.size + 1, host: 0 };
    this.#subnets.set(namespace, subnet);
    return subnet;
  }
}

async function shell(script: string, ...args: string[]): Promise<void> {
  await run(['sh', '-ec', script, 'sh', ...args], '/');
}
