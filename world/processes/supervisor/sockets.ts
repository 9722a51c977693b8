/**
 * Lists the TCP sockets of node processes on this machine. Asks the kernel on Linux; elsewhere runs `lsof`, which takes a few
 * tenths of a second.
 */

import { execFile } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import type { NodeId } from '../../world.ts';
import { childFinder, family, hasEnded, unlessGone } from './process-family.ts';
import { acceptsConnections } from './readiness.ts';
import { socketsByNetlink } from './sock-diag.ts';
import { hasListener, openSockets } from './tcp-table.ts';

/** An open socket. `node` is null if it belongs to no node. */
export interface OwnedSocket {
  readonly node: NodeId | null;
  readonly localPort: number;
  readonly remotePort: number;
}

type Wanted = (localPort: number, remotePort: number) => boolean;

/** A socket may be closed, or handed to a new process, while the nodes' files are being read. */
const MISSES_MAX = 2;

/** Finds out who owns sockets. It remembers the owners, so that a look which finds no new socket reads no process's files. */
export class SocketOwners {
  readonly #processes: ReadonlyMap<number, NodeId>;
  readonly #platform: string;
  /** By inode: the socket's node, or how often no node was found to own it. */
  #known = new Map<string, NodeId | number>();
  #knownFor = '';

  /** `processes` maps process ids to nodes, and may change. A node includes the descendants of its processes. */
  constructor(processes: ReadonlyMap<number, NodeId>, platform: string = process.platform) {
    this.#processes = processes;
    this.#platform = platform;
  }

  /** The wanted sockets that are open. One that belongs to no node may be left out the first time. */
  async find(wanted: Wanted): Promise<readonly OwnedSocket[]> {
    if (this.#platform !== 'linux') return (await listedByLsof(wanted, this.#processes, 'all')) ?? [];
    const sockets = (socketsByNetlink() ?? openSockets()).filter(({ localPort, remotePort }) =>
      wanted(localPort, remotePort),
    );
    const pids = [...this.#processes.keys()].join();
    const known = pids === this.#knownFor ? this.#known : new Map<string, number>();
    [this.#known, this.#knownFor] = [new Map(), pids];
    let owners: Map<string, NodeId> | undefined;
    return sockets.flatMap(({ inode, ...ports }) => {
      let owner = known.get(inode) ?? 0;
      if (typeof owner === 'number' && owner < MISSES_MAX) {
        owners ??= new Map([...this.#processes].flatMap(([root, node]) => socketsOf(root).map((one) => [one, node])));
        owner = owners.get(inode) ?? owner + 1;
      }
      this.#known.set(inode, owner);
      if (typeof owner === 'string') return [{ node: owner, ...ports } as OwnedSocket];
      return owner < MISSES_MAX ? [] : [{ node: null, ...ports }];
    });
  }
}

/** The first of `ports` that accepts connections although none of these processes or their descendants listens there; null if none. */
export async function foreignPort(
  host: string,
  ports: readonly number[],
  roots: readonly number[],
  platform = process.platform,
): Promise<number | null> {
  const processes = new Map(roots.map((pid) => [pid, '']));
  const mayOwn = async (port: number): Promise<boolean> => {
    if (roots[0] === undefined) return false;
    const wanted: Wanted = (local, remote) => local === port && remote === 0;
    if (platform !== 'linux') return (await listedByLsof(wanted, processes, 'nodes'))?.length !== 0;
    const isOwn = (inode: string): boolean => roots.some((root) => socketsOf(root).includes(inode));
    return hasListener(port, roots[0], isOwn) || roots.some((pid) => family(pid).some(hidesFiles));
  };
  // Ask twice: the server may have opened the port in between.
  for (const port of ports)
    if (!(await mayOwn(port)) && (await acceptsConnections(host, port)) && !(await mayOwn(port))) return port;
  return null;
}

/** The inodes of the sockets that a process and its descendants have open. */
function socketsOf(root: number): string[] {
  return family(root).flatMap((pid) =>
    unlessGone(() => readdirSync(`/proc/${pid}/fd`)).flatMap((descriptor) =>
      unlessGone(() => /^socket:\[(\d+)/.exec(readlinkSync(`/proc/${pid}/fd/${descriptor}`))?.slice(1) ?? []),
    ),
  );
}

/** The open files of a process that has changed its user can't be seen. */
function hidesFiles(pid: number): boolean {
  try {
    readlinkSync(`/proc/${pid}/cwd`);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES' && !hasEnded(pid);
  }
}

/** Null if lsof is not installed. */
async function listedByLsof(
  wanted: Wanted,
  processes: ReadonlyMap<number, NodeId>,
  of: 'all' | 'nodes',
): Promise<OwnedSocket[] | null> {
  const childrenOf = childFinder();
  const nodes = new Map(
    [...processes].flatMap(([root, node]) => family(root, childrenOf).map((pid) => [pid, node] as const)),
  );
  if (nodes.size === 0) return [];
  // lsof prints a "p" line with each process id, followed by an "n" line with the addresses of each of its sockets.
  const lines = await lsof(['-nP', '-iTCP', '-Fn', ...(of === 'all' ? [] : ['-a', '-p', [...nodes.keys()].join()])]);
  if (lines === null) return null;
  const found: OwnedSocket[] = [];
  let node: NodeId | null = null;
  for (const line of lines.split('\n')) {
    if (line.startsWith('p')) node = nodes.get(Number(line.slice(1))) ?? null;
    const [, local, remote = 0] = /^n[^>]*:(\d+)(?:->.*:(\d+))?$/.exec(line) ?? [];
    const [localPort, remotePort] = [Number(local), Number(remote)];
    if (local !== undefined && wanted(localPort, remotePort)) found.push({ node, localPort, remotePort });
  }
  return found;
}

/** Ignores the exit code, because lsof also fails when it has nothing to list. */
function lsof(options: readonly string[]): Promise<string | null> {
  return new Promise((resolve) =>
    execFile('lsof', options, { maxBuffer: 2 ** 26 }, (error, output) =>
      resolve(error?.code === 'ENOENT' ? null : output),
    ),
  );
}
