/** Nodes that are shell scripts, in either world. A node is ready once it has written "ready". */

import type { Json } from '../../../../history/operation.ts';
import type { Reason } from '../../../../history/reasons/reason.ts';
import type { LogLine, NodeEvent } from '../../../../history/trial-records.ts';
import { startMachineWorld } from '../../../../world/processes/machine/world.ts';
import type { ServerPlan, ServerSystem } from '../../../../world/simulator/servers/plan.ts';
import { ServerWorld } from '../../../../world/simulator/servers/world.ts';
import type { Done, Evidence, NodeId, WorldObserver } from '../../../../world/world.ts';
import { until } from '../../../until.ts';

/** The programs of each node. They get $PORT and $FIRST. */
export type Scripts = { readonly [node: NodeId]: readonly string[] };

class Seen {
  readonly events: NodeEvent[] = [];
  readonly lines: LogLine[] = [];
  readonly failures: { readonly reason: Reason; readonly detail: Json }[] = [];
  readonly observer: WorldObserver = {
    nodeEvent: (event) => this.events.push(event),
    logLine: (line) => this.lines.push(line),
    message() {},
    failure: (reason, detail) => this.failures.push({ reason, detail }),
  };
}

const programsOf = (scripts: readonly string[] | undefined, port: number | undefined, firstStart: boolean) =>
  (scripts ?? []).map((script) => ({
    command: ['sh', '-c', script],
    environment: { PORT: `${port}`, FIRST: `${firstStart}` },
  }));

function waitingBy(runUntil: (over: () => boolean) => Promise<void>) {
  const act = async <Result = Evidence>(action: (done: Done<Result>) => void): Promise<Result> => {
    const results: Result[] = [];
    action((result) => results.push(result));
    await runUntil(() => results.length > 0);
    return results[0] as Result;
  };
  return { runUntil, act };
}

/** All nodes are down at first. */
export async function simulatedShells(scripts: Scripts, plan: Partial<ServerPlan> = {}) {
  const seen = new Seen();
  const waiting = new Map<NodeId, () => void>();
  const system: ServerSystem = {
    commands: (node, firstStart, done) =>
      done({ programs: programsOf(scripts[node], world.layout.addresses.nodes[node]?.own.main, firstStart) }),
    hasReady: () => true,
    awaitReady(node, { ready }) {
      waiting.set(node, ready);
      return () => waiting.delete(node);
    },
    wrote: (node, lines) => lines.includes('ready') && waiting.get(node)?.(),
  };
  const world: ServerWorld = await ServerWorld.open(
    { nodes: Object.keys(scripts), seed: 1, directory: '', ports: ['main'], hasLinks: true, system, ...plan },
    seen.observer,
  );
  return {
    world,
    seen,
    ...waitingBy((over) => world.advance(over)),
    folderOf: (node: NodeId) => world.files.toRealPath(world.files.directoryOf(node)),
  };
}

export async function realShells(
  scripts: Scripts,
  plan: Pick<ServerPlan, 'directory' | 'restartRules' | 'networkMode'>,
) {
  const seen = new Seen();
  const world = await startMachineWorld(
    {
      nodes: Object.keys(scripts),
      seed: 1,
      equipment: [],
      system: {
        start: ({ id, port, firstStart }) => programsOf(scripts[id], port, firstStart),
        ready: ({ output }) => output.includes('ready'),
        startAll: async () => {},
      },
      ...plan,
    },
    seen.observer,
  );
  const waiting = waitingBy(async (isOver) => void (await until(isOver, 'the next event of the real nodes')));
  return { world, seen, ...waiting, folderOf: (node: NodeId) => world.place(node).directory };
}
