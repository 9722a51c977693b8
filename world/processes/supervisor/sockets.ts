/**
 * Finds out which node's processes own a TCP socket. The proxies use this to identify callers, and the supervisor to
 * check that a node's port is served by the processes that it controls. Asks the kernel on Linux; elsewhere runs
 * `lsof`, which takes a few tenths of a second.
 */

import { execFile, spawnSync } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { whyPlatformLacks } from '../../../runtime/platform.ts';
import type { NodeId } from '../../world.ts';
import {
  addProcessesWithSameMarker,
  createChildFinder,
  hasEnded,
  listProcessTree,
  readOrEmpty,
} from './process-tree.ts';
import { acceptsConnections } from './readiness.ts';
import { isReaper } from './reaper.ts';
import { listSocketsByNetlink } from './sock-diag.ts';
import { hasListener, listOpenSockets, type SocketPorts } from './tcp-table.ts';

/** An open socket. `node` is null if it belongs to no node. */
export interface OwnedSocket extends SocketPorts {
  readonly node: NodeId | null;
}

type PortFilter = (localPort: number, remotePort: number) => boolean;
/** A path in /proc, and the process and node that it belongs to. */
interface Descriptor {
  readonly path: string;
  readonly pid: number;
  readonly node: NodeId;
}

/**
 * A socket counts as no node's only after this many scans, because it may be closed or handed to a new process during
 * one.
 */
const MISSES_MAX = 2;
const KNOWN_MAX = 10_000;
const RECENT_MAX = 32;

let hasLsof: boolean | undefined;

/** Why this machine cannot tell which node owns a socket; null if it can. */
export function whyNoSocketOwners(): string | null {
  const reason = whyPlatformLacks('sockets');
  if (reason !== null || process.platform === 'linux') return reason;
  hasLsof ??= spawnSync('lsof', ['-v']).error === undefined;
  return hasLsof ? null : 'it needs lsof';
}

/** Caches the owners, so that a scan which finds no new socket reads no process's descriptors. */
export class SocketOwners {
  readonly #processes: ReadonlyMap<number, NodeId>;
  readonly #platform: string;
  /** By inode: the socket's node, or how often no node was found to own it. */
  #ownerOrMisses = new Map<string, NodeId | number>();
  #knownForPids = '';
  #recentDescriptors: Descriptor[] = [];

  /** `processes` maps process ids to nodes, and may change. A node includes the descendants of its processes. */
  constructor(processes: ReadonlyMap<number, NodeId>, platform: string = process.platform) {
    this.#processes = processes;
    this.#platform = platform;
  }

  /**
   * The wanted sockets that are open. One that belongs to no node may be left out the first time. It is quicker if
   * `only` lists them.
   */
  async find(isWanted: PortFilter, only?: readonly SocketPorts[]): Promise<readonly OwnedSocket[]> {
    if (this.#platform !== 'linux') return (await listSocketsByLsof(isWanted, this.#roots(), 'all')) ?? [];
    const sockets = (listSocketsByNetlink(only) ?? listOpenSockets()).filter(({ localPort, remotePort }) =>
      isWanted(localPort, remotePort),
    );
    const pids = [...this.#processes.keys()].join();
    const known = pids === this.#knownForPids ? this.#ownerOrMisses : new Map<string, number>();
    // A full scan rebuilds the cache, which drops closed sockets.
    this.#ownerOrMisses = only === undefined || known.size > KNOWN_MAX ? new Map() : known;
    this.#knownForPids = pids;
    const isInDoubt = (owner: NodeId | number = 0): boolean => typeof owner === 'number' && owner < MISSES_MAX;
    const owners = this.#ownersOf(
      new Set(sockets.map(({ inode }) => inode).filter((inode) => isInDoubt(known.get(inode)))),
    );
    return sockets.flatMap(({ inode, ...ports }) => {
      const before = known.get(inode) ?? 0;
      const owner = owners.get(inode) ?? (typeof before === 'number' ? before + 1 : before);
      this.#ownerOrMisses.set(inode, owner);
      return isInDoubt(owner) ? [] : [{ node: typeof owner === 'string' ? owner : null, ...ports }];
    });
  }

  #ownersOf(inodes: ReadonlySet<string>): Map<string, NodeId> {
    const owners = new Map<string, NodeId>();
    if (inodes.size === 0) return owners;
    for (const descriptor of this.#descriptors()) {
      const { path, pid, node } = descriptor;
      const [inode = ''] = readSocketInode(path);
      if (!inodes.has(inode)) continue;
      owners.set(inode, node);
      // The id of a descendant may pass to another process unnoticed.
      if (this.#processes.has(pid))
        this.#recentDescriptors = [descriptor, ...this.#recentDescriptors.filter((other) => other.path !== path)].slice(
          0,
          RECENT_MAX,
        );
      if (owners.size === inodes.size) break;
    }
    return owners;
  }

  /** All descriptors of the nodes. A node that redials gets the same few again, so those come first. */
  *#descriptors(): Generator<Descriptor> {
    yield* this.#recentDescriptors.filter(({ pid, node }) => this.#processes.get(pid) === node);
    const seen = new Set<number>();
    for (const [root, node] of this.#roots()) {
      for (const pid of seen.has(root) ? [] : listProcessTree(root)) {
        seen.add(pid);
        for (const path of descriptorsOf(pid)) yield { path, pid, node };
      }
    }
  }

  /**
   * The roots of the nodes' process trees. Without a subreaper, orphans leave those trees, and are found by an
   * environment variable that they inherited.
   */
  #roots(): ReadonlyMap<number, NodeId> {
    return [...this.#processes.keys()].some(isReaper) ? this.#processes : addProcessesWithSameMarker(this.#processes);
  }
}

/**
 * The first of `ports` that accepts connections although none of these processes or their descendants listens there;
 * null if none.
 */
export async function findForeignPort(
  host: string,
  ports: readonly number[],
  findRoots: () => readonly number[],
  platform = process.platform,
): Promise<number | null> {
  const mayOwn = async (port: number): Promise<boolean> => {
    const roots = findRoots();
    const processes = new Map(roots.map((pid) => [pid, '']));
    const members = (): number[] => [...new Set(roots.flatMap((pid) => listProcessTree(pid)))];
    if (roots[0] === undefined) return false;
    // A listening socket has the remote port 0.
    const isWanted: PortFilter = (local, remote) => local === port && remote === 0;
    if (platform !== 'linux') return (await listSocketsByLsof(isWanted, processes, 'nodes'))?.length !== 0;
    const isOwn = (inode: string): boolean =>
      members()
        .flatMap(descriptorsOf)
        .some((path) => readSocketInode(path).includes(inode));
    return hasListener(port, roots[0], isOwn) || members().some(hasHiddenDescriptors);
  };
  // Ask twice: the server may have opened the port in between.
  for (const port of ports)
    if (!(await mayOwn(port)) && (await acceptsConnections(host, port)) && !(await mayOwn(port))) return port;
  return null;
}

/** The paths in /proc of the files that a process has open. */
function descriptorsOf(pid: number): string[] {
  return readOrEmpty(() => readdirSync(`/proc/${pid}/fd`)).map((number) => `/proc/${pid}/fd/${number}`);
}

/** The inode, if this descriptor is an open socket. */
function readSocketInode(descriptor: string): string[] {
  return readOrEmpty(() => /^socket:\[(\d+)/.exec(readlinkSync(descriptor))?.slice(1) ?? []);
}

/** The open files of a process that has changed its user can't be seen. */
function hasHiddenDescriptors(pid: number): boolean {
  try {
    readlinkSync(`/proc/${pid}/cwd`);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES' && !hasEnded(pid);
  }
}

/** Null if lsof is not installed. */
async function listSocketsByLsof(
  isWanted: PortFilter,
  processes: ReadonlyMap<number, NodeId>,
  scope: 'all' | 'nodes',
): Promise<OwnedSocket[] | null> {
  if (whyNoSocketOwners() !== null) return null;
  const childrenOf = createChildFinder();
  const nodes = new Map(
    [...processes].flatMap(([root, node]) => listProcessTree(root, childrenOf).map((pid) => [pid, node] as const)),
  );
  if (nodes.size === 0) return [];
  // lsof prints a "p" line with each process id, followed by an "n" line with the addresses of each of its sockets.
  const lines = await lsof(['-nP', '-iTCP', '-Fn', ...(scope === 'all' ? [] : ['-a', '-p', [...nodes.keys()].join()])]);
  if (lines === null) return null;
  const found: OwnedSocket[] = [];
  let node: NodeId | null = null;
  for (const line of lines.split('\n')) {
    if (line.startsWith('p')) node = nodes.get(Number(line.slice(1))) ?? null;
    const [, local, remote = 0] = /^n[^>]*:(\d+)(?:->.*:(\d+))?$/.exec(line) ?? [];
    const localPort = Number(local);
    const remotePort = Number(remote);
    if (local !== undefined && isWanted(localPort, remotePort)) found.push({ node, localPort, remotePort });
  }
  return found;
}

/** Ignores the exit code, because lsof also fails when it has nothing to list. */
function lsof(args: readonly string[]): Promise<string | null> {
  return new Promise((resolve) =>
    execFile('lsof', args, { maxBuffer: 2 ** 26 }, (error, output) =>
      resolve(error?.code === 'ENOENT' ? null : output),
    ),
  );
}
