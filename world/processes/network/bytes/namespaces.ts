/**
 * Puts each node in its own network namespace, on a bridge shared with the trial and filtered by nftables. For programs whose peer
 * addresses can't be configured. This code itself runs in a network namespace (runtime/private-network.ts), so the setup is invisible
 * outside and disappears when the last process exits.
 */

import { execFile, execFileSync } from 'node:child_process';
import { promisify } from 'node:util';
import { allLinks, type DirectedLink, type LinkCounts, type NodeId, type RuledLink } from '../../../world.ts';
import type { Addresses, NetworkConfig, NodePorts } from '../control.ts';

const NETWORK = '10.77.0';
/** The trial's own address, which reaches every node regardless of partitions. */
const TRIAL = `${NETWORK}.254`;
const FIRST_PORT = 10_000;

/** The prefix for a node's command. It does not fork an extra process. */
export function inNamespaceOf(node: NodeId): readonly string[] {
  return ['nsenter', `--net=/run/netns/${node}`];
}

interface Link extends DirectedLink {
  /** The address pair in nftables syntax. */
  readonly pair: string;
  /** Packets dropped in earlier cuts. */
  dropped: number;
  cut: boolean;
}

export class Namespaces {
  readonly #config: NetworkConfig;
  readonly #addresses: ReadonlyMap<NodeId, string>;
  readonly #links: readonly Link[];

  constructor(config: NetworkConfig) {
    const { nodes } = config;
    this.#config = config;
    this.#addresses = new Map(nodes.map((node, at) => [node, `${NETWORK}.${at + 1}`]));
    this.#links = allLinks(nodes).map(({ from, to }) => {
      const pair = `${this.#addresses.get(from)} . ${this.#addresses.get(to)}`;
      return { from, to, pair, dropped: 0, cut: false };
    });
  }

  async listen(): Promise<Addresses> {
    const { nodes, ports } = this.#config;
    execFileSync('sh', ['-ec', this.#script()], { stdio: ['ignore', 'ignore', 'inherit'] });
    await nft(`
      table bridge ordeal {
        set links { type ipv4_addr . ipv4_addr; counter; }
        set cut { type ipv4_addr . ipv4_addr; counter; }
        chain between {
          type filter hook forward priority 0; policy accept;
          ip saddr . ip daddr @links
          ip saddr . ip daddr @cut drop
        }
      }
      add element bridge ordeal links { ${this.#links.map(({ pair }) => pair).join()} }`);
    const own = Object.fromEntries(ports.map((name, at) => [name, FIRST_PORT + at]));
    const chosen = nodes.map((node): [NodeId, NodePorts] => {
      const from = Object.fromEntries(nodes.filter((other) => other !== node).map((other) => [other, own]));
      return [node, { host: this.#addresses.get(node) as string, own, shared: own, from }];
    });
    return { relayPort: 0, nodes: Object.fromEntries(chosen) };
  }

  /** The firewall supports only one rule: drop everything. */
  async setRules(rules: readonly RuledLink[]): Promise<void> {
    const change: { readonly [action in 'add' | 'delete']: string[] } = { add: [], delete: [] };
    const before = await packetsOf('cut');
    for (const { from, to, rule } of rules) {
      const link = this.#links.find((known) => known.from === from && known.to === to);
      const cut = rule.drop || rule.cut;
      if (link === undefined || link.cut === cut) continue;
      link.cut = cut;
      if (!cut) link.dropped += before.get(link.pair) ?? 0;
      change[cut ? 'add' : 'delete'].push(link.pair);
    }
    // Use one transaction, so that a partition begins on all its links at once.
    const commands = Object.entries(change)
      .filter(([, pairs]) => pairs.length > 0)
      .map(([action, pairs]) => `${action} element bridge ordeal cut { ${pairs.join()} }`);
    if (commands.length > 0) await nft(commands.join('\n'));
  }

  async counts(): Promise<readonly LinkCounts[]> {
    const [sent, cut] = await Promise.all([packetsOf('links'), packetsOf('cut')]);
    return this.#links.map((link) => {
      const { from, to, pair } = link;
      const all = sent.get(pair) ?? 0;
      const dropped = link.dropped + (link.cut ? (cut.get(pair) ?? 0) : 0);
      return { from, to, sent: all, delivered: all - dropped, dropped, delayed: 0, duplicated: 0, reordered: 0 };
    });
  }

  /** The script that creates the bridge and one namespace per node, each with one address. */
  #script(): string {
    const nodes = [...this.#addresses].map(
      ([node, address], at) => `
        ip netns add ${node}
        ip link add name port${at} type veth peer name eth0 netns ${node}
        ip link set port${at} master ordeal up
        ip -n ${node} link set lo up
        ip -n ${node} addr add ${address}/24 dev eth0
        ip -n ${node} link set eth0 up`,
    );
    return `
      mount -t tmpfs tmpfs /run
      mkdir /run/netns
      ip link set lo up
      ip link add name ordeal type bridge
      ip link set ordeal up
      ip addr add ${TRIAL}/24 dev ordeal
      ${nodes.join('\n')}`;
  }
}

/** Reads each address pair's packet count since the pair was added to the nftables set. */
async function packetsOf(set: 'links' | 'cut'): Promise<ReadonlyMap<string, number>> {
  const { stdout } = await promisify(execFile)('nft', ['-j', 'list', 'set', 'bridge', 'ordeal', set]);
  const { nftables } = JSON.parse(stdout) as { readonly nftables: readonly { readonly set?: ListedSet }[] };
  const elements = nftables.flatMap((entry) => entry.set?.elem ?? []);
  return new Map(elements.map(({ elem }) => [elem.val.concat.join(' . '), elem.counter.packets]));
}

interface ListedSet {
  readonly elem?: readonly {
    readonly elem: {
      readonly val: { readonly concat: readonly string[] };
      readonly counter: { readonly packets: number };
    };
  }[];
}

function nft(commands: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = execFile('nft', ['-f', '-'], (error) => (error === null ? resolve() : reject(error)));
    child.stdin?.end(commands);
  });
}
