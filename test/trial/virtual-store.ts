/** Runs stores/system.mjs through the real adapter of system files, with its servers in memory and in virtual time. */

import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { vi } from 'vitest';
import { MS } from '../../history/time-units.ts';
import { startAdapter } from '../../systems/define/adapter.ts';
import type { Node, System } from '../../systems/define/system.ts';
import type { SpecInput } from '../../trial/spec/schema.ts';
import { nodesOf } from '../../trial/spec/spec.ts';
import { ServerTimeline } from '../../world/simulator/servers/timeline.ts';
import type { LinkCounts, NodeId, World } from '../../world/world.ts';
import { addSystem, ownSpec } from '../own-definitions.ts';
import { runScriptedTrial } from './scripted-trial.ts';

type Serve = (path: string, body: unknown) => Promise<[status: number, result: unknown]>;

const file = fileURLToPath(new URL('stores/system.mjs', import.meta.url));
const folder = path.dirname(file);
export const flawedSystem: System = (await import(file)).default;
const { startStore }: { startStore(host: object): Serve } = await import(path.join(folder, 'store.mjs'));

const LATENCY_NS = 20 * MS;

/** Another `system` may keep its data in its client, and ignore the servers. */
export async function runVirtualStore(fields: Partial<SpecInput>, system = flawedSystem) {
  const spec = ownSpec({ ...fields, system: addSystem('flawed', system, folder, file) });
  const { options = {}, seed, workload } = spec;
  const ids = nodesOf(spec);
  const clock = new ServerTimeline();
  const { world, request } = startServers(ids, String(options.store), clock);
  const plan = { seed, workload, world: world.kind, nodes: ids, founders: ids, directory: '' };
  const fetching = vi.spyOn(globalThis, 'fetch').mockImplementation(request);
  return runScriptedTrial(spec, async (observer) => {
    const { running, stop } = await startAdapter({ system, folder, file }, plan, options, observer, async (common) => ({
      world,
      // Ordeal does not probe a node without a port.
      nodes: ids.map((id) => ({ ...common, id, role: '', port: 0, url: urlOf(id) }) as Node),
      async stop() {},
    }));
    const advance = async (isOver: () => boolean): Promise<void> => {
      // The client's promises, and the immediates that they set, must settle before time moves on.
      const settle = () => nextTurn().then(() => nextTurn());
      for (await settle(); !isOver(); await settle()) clock.runNextEvent();
    };
    return { system: running, advance, stop };
  }).finally(() => fetching.mockRestore());
}

/** The real `fetch` knows no such scheme, so no request can leave the process. */
const urlOf = (id: NodeId): string => `memory://${id}`;

function startServers(nodes: readonly NodeId[], habits: string, clock: ServerTimeline) {
  const servers = new Map<NodeId, Serve>();
  const log: unknown[] = [];
  const traffic: LinkCounts[] = [];
  const request: typeof fetch = async (url, { body } = {}) => {
    const { hostname, pathname } = new URL(String(url));
    const serve = servers.get(hostname);
    await new Promise<void>((resolve) => clock.after(LATENCY_NS, resolve));
    if (serve === undefined || serve !== servers.get(hostname))
      throw new TypeError('fetch failed', { cause: 'refused' });
    const [status, result] = await serve(pathname || '/', body);
    return new Response(Buffer.from(JSON.stringify(result)), { status });
  };
  const start = (id: NodeId, restarted: boolean): void => {
    const primary = id === 'n1' ? 'n2' : 'n1';
    const host = {
      id,
      habits,
      restarted,
      log,
      append: (entry: unknown) => log.push(entry),
      now: () => clock.now() / MS,
      after: (ms: number, fire: () => void) => clock.after(ms * MS, fire),
      askPrimary(route: string, init?: RequestInit) {
        traffic.push({ from: id, to: primary, sent: 1 } as LinkCounts);
        return request(urlOf(primary) + route, init);
      },
    };
    servers.set(id, startStore(host));
  };
  for (const id of nodes) start(id, false);
  let readings = 0;
  const world: World = {
    kind: 'processes',
    // As on a real clock, no two readings are equal. Operations that share a time would count as concurrent.
    clock: { now: () => clock.now() + readings++, after: clock.after },
    nodes,
    view: (id) => ({ id, state: servers.has(id) ? 'running' : 'killed' }),
    links: { abilities: ['close'], set: (_, done) => done(), counts: (done) => done(traffic) },
    crashes: {
      kill: (id, done) => clock.after(0, () => done({ gone: servers.delete(id) })),
      restart(id, done) {
        start(id, true);
        clock.after(0, () => done({ served: true }));
      },
    },
  };
  return { world, request };
}
