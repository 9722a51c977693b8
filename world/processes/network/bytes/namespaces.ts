/**
 * Gives each node its own network namespace and host name, on a bridge shared with the trial and filtered by nftables.
 * This code itself runs in the trial's namespaces (runtime/process/private-network.ts), so the setup is invisible
 * outside and disappears when the last process exits.
 */

import { execFile, spawn } from 'node:child_process';
import { openSync } from 'node:fs';
import { hostname } from 'node:os';
import type { HostNamespaces } from '../../../../runtime/process/private-network.ts';
import { CLIENTS_HOST, layOutHost, PREFIX_LENGTH } from '../../../hosts.ts';
import { allLinks, type DirectedLink, type LinkCounts, type NodeId, type RuledLink } from '../../../world.ts';
import type { Addresses, NetworkConfig, NodePorts } from '../control.ts';
import { buildSetHostNameCommand } from '../host-names.ts';

const BRIDGE_SCRIPT = `
  ip link set lo up
  ip link add name ordeal type bridge mcast_snooping 0
  ip link set ordeal up
  ip addr add ${CLIENTS_HOST.address}/${PREFIX_LENGTH} dev ordeal`;

/**
 * Programs learn their own address from the default route, or by connecting a UDP socket to a public address. The route
 * leads nowhere, so the rules make TCP and DNS fail at once. A kernel without such rules gets no default route.
 */
const DEFAULT_ROUTE_SCRIPT = [
  'ip rule add priority 1 lookup main suppress_prefixlength 0',
  'ip rule add priority 2 ipproto tcp unreachable',
  'ip rule add priority 3 dport 53 unreachable',
  'ip route add default dev eth0',
].join(' && ');

/**
 * A link is a pair of bridge ports, so a cut holds for every protocol and destination. What kernels send to find their
 * neighbours and to join groups passes uncounted: it is no evidence that nodes talk, and without it a one-way cut would
 * fail in both directions.
 */
const FIREWALL_RULES = `
  table bridge ordeal {
    set links { type ifname . ifname; counter; }
    set cut { type ifname . ifname; counter; }
    chain between {
      type filter hook forward priority 0; policy accept;
      ether type arp accept
      ip protocol igmp accept
      icmpv6 type { nd-router-solicit, nd-neighbor-solicit, nd-neighbor-advert, mld2-listener-report } accept
      iifname . oifname @links
      iifname . oifname @cut drop
    }
  }`;

interface Link extends DirectedLink {
  /** The pair of bridge ports in nftables syntax. */
  readonly pair: string;
  /** Packets dropped in earlier cuts. */
  dropped: number;
  cut: boolean;
}

export class Namespaces {
  readonly #config: NetworkConfig;
  readonly #links: readonly Link[];

  constructor(config: NetworkConfig) {
    const portOf = (node: NodeId): string => `port${config.nodes.indexOf(node) + 1}`;
    this.#config = config;
    this.#links = allLinks(config.nodes).map(({ from, to }) => {
      return { from, to, pair: `${portOf(from)} . ${portOf(to)}`, dropped: 0, cut: false };
    });
  }

  async listen(): Promise<Addresses> {
    const { nodes } = this.#config;
    // Root could otherwise add the bridge to the machine's own network.
    if (hostname() !== CLIENTS_HOST.name) throw new Error('the trial was not started in namespaces of its own');
    await run('sh', ['-ec', BRIDGE_SCRIPT]);
    await nft([FIREWALL_RULES, ...buildSetCommands('add', 'links', this.#links)]);
    const entries = nodes.map(async (node, index): Promise<[NodeId, NodePorts]> => {
      const ports = layOutHost(this.#config, node);
      return [node, { ...ports, namespaces: await addHost(index + 1, node, ports.host) }];
    });
    return { relayPort: 0, nodes: Object.fromEntries(await Promise.all(entries)) };
  }

  /** The firewall supports only one rule: drop everything. */
  async setRules(rules: readonly RuledLink[]): Promise<void> {
    const change: { readonly [action in 'add' | 'delete']: Link[] } = { add: [], delete: [] };
    const before = await readPacketCounts('cut');
    for (const { from, to, rule } of rules) {
      const link = this.#links.find((known) => known.from === from && known.to === to);
      const cut = rule.drop || rule.cut;
      if (link === undefined || link.cut === cut) continue;
      link.cut = cut;
      if (!cut) link.dropped += before.get(link.pair) ?? 0;
      change[cut ? 'add' : 'delete'].push(link);
    }
    // Use one transaction, so that a partition begins on all its links at once.
    await nft([...buildSetCommands('add', 'cut', change.add), ...buildSetCommands('delete', 'cut', change.delete)]);
  }

  async counts(): Promise<readonly LinkCounts[]> {
    const [sent, cut] = await Promise.all([readPacketCounts('links'), readPacketCounts('cut')]);
    return this.#links.map((link) => {
      const { from, to, pair } = link;
      const all = sent.get(pair) ?? 0;
      const dropped = link.dropped + (link.cut ? (cut.get(pair) ?? 0) : 0);
      return { from, to, sent: all, delivered: all - dropped, dropped, delayed: 0, duplicated: 0, reordered: 0 };
    });
  }
}

/**
 * Creates the namespaces of the node with this number, and plugs it into the bridge. Open descriptors keep them alive:
 * `ip netns` would need to write under /run, and a mount over /run would hide the programs that some systems keep
 * there.
 */
async function addHost(number: number, name: NodeId, address: string): Promise<HostNamespaces> {
  // The route is for multicast and for broadcasts to 255.255.255.255. The IPv6 address is usable at once, if the kernel
  // has IPv6. As in a container, any user may listen on the ports below 1024.
  const script = `
    ip link add name eth0 type veth peer name port${number} netns ${process.pid}
    ip addr add ${address}/${PREFIX_LENGTH} broadcast + dev eth0
    ip link set eth0 addrgenmode none 2>/dev/null && ip addr add fe80::${number}/64 dev eth0 nodad 2>/dev/null || true
    ip link set lo up
    ip link set eth0 up
    ip route add 224.0.0.0/3 dev eth0
    { ${DEFAULT_ROUTE_SCRIPT}; } 2>/dev/null || true
    { echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start; } 2>/dev/null || true
    ${buildSetHostNameCommand(name)}
    echo ready
    read -r nothing`;
  const shell = spawn('unshare', ['--net', '--uts', 'sh', '-ec', script]);
  await new Promise((resolve, reject) => {
    let stderr = '';
    shell.stderr.on('data', (bytes) => (stderr += bytes));
    shell.stdout.on('data', resolve);
    shell.on('error', reject).on('close', () => reject(buildCommandError('unshare', stderr)));
  });
  const hold = (kind: string): string => `/proc/${process.pid}/fd/${openSync(`/proc/${shell.pid}/ns/${kind}`, 'r')}`;
  const namespaces = { net: hold('net'), uts: hold('uts') };
  shell.stdin.end();
  await run('ip', ['link', 'set', `port${number}`, 'master', 'ordeal', 'up']);
  return namespaces;
}

/** The command that changes a set. There is none for no links, because nft rejects an empty list. */
function buildSetCommands(action: 'add' | 'delete', set: 'links' | 'cut', links: readonly Link[]): string[] {
  return links.length === 0
    ? []
    : [`${action} element bridge ordeal ${set} { ${links.map(({ pair }) => pair).join()} }`];
}

/** Reads each link's packet count since the link was added to the nftables set. */
async function readPacketCounts(set: 'links' | 'cut'): Promise<ReadonlyMap<string, number>> {
  const stdout = await run('nft', ['-j', 'list', 'set', 'bridge', 'ordeal', set]);
  const { nftables } = JSON.parse(stdout) as { readonly nftables: readonly { readonly set?: ListedSet }[] };
  const listed = nftables.flatMap((entry) => entry.set?.elem ?? []);
  return new Map(listed.map(({ elem }) => [elem.val.concat.join(' . '), elem.counter.packets]));
}

interface ListedSet {
  readonly elem?: readonly {
    readonly elem: {
      readonly val: { readonly concat: readonly string[] };
      readonly counter: { readonly packets: number };
    };
  }[];
}

async function nft(commands: readonly string[]): Promise<void> {
  if (commands.length > 0) await run('nft', ['-f', '-'], commands.join('\n'));
}

function run(program: string, args: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, (error, stdout, stderr) =>
      error === null ? resolve(stdout) : reject(buildCommandError(program, stderr || error.message)),
    );
    // A program that ends without reading its input reports why by itself.
    child.stdin?.on('error', () => {}).end(input);
  });
}

/**
 * The message is a single line, because the trial quotes only one. nft follows each error with the command and a line
 * of markers.
 */
function buildCommandError(program: string, stderr: string): Error {
  const lines = stderr.split('\n').map((line) => line.trim());
  return new Error(`${program} failed: ${lines.slice(0, 2).filter(Boolean).join(' | ')}`);
}
