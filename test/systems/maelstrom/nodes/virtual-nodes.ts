/**
 * Runs the scripts of this folder inside the test's process, on the simulator's network and clock. The router, the
 * clients, the driver and the judge are the real ones.
 */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import vm from 'node:vm';
import { MS, SECOND } from '../../../../history/time-units.ts';
import { quoteForPosixShell } from '../../../../runtime/shell-quoting.ts';
import { FAULT_FREE_SIMULATION } from '../../../../systems/hosted-system.ts';
import { MaelstromCluster } from '../../../../systems/maelstrom/cluster.ts';
import { splitCommand } from '../../../../systems/maelstrom/node-programs.ts';
import { optionsSchema } from '../../../../systems/maelstrom/options.ts';
import { RaftMonitor } from '../../../../systems/maelstrom/raft/monitor.ts';
import { type LineFrame, SimulatedTransport } from '../../../../systems/maelstrom/simulator/transport.ts';
import type { CompleteSpec } from '../../../../trial/spec/schema.ts';
import { nodesOf } from '../../../../trial/spec/spec.ts';
import type { SimulatedIncarnation } from '../../../../world/simulator/node.ts';
import { SimulatedWorld } from '../../../../world/simulator/world.ts';
import type { Clock } from '../../../../world/world.ts';
import { addFile } from '../../../own-definitions.ts';
import { runScriptedTrial } from '../../../trial/scripted-trial.ts';

/** Takes a script's name and arguments, such as "gossip.mjs --alone". Returns the command that a spec can name. */
export async function addNode(line: string): Promise<string> {
  const node = line.replace(/^\S+/, (name) => quoteForPosixShell(fileURLToPath(new URL(name, import.meta.url))));
  await addFile('node', node);
  return node;
}

export function runVirtualNodes(spec: CompleteSpec) {
  const { seed, workload } = spec;
  const nodes = nodesOf(spec);
  const options = optionsSchema.parse(spec.options);
  return runScriptedTrial(spec, async (observer) => {
    const deliver = (from: string, to: string, line: string): boolean => cluster.router.deliver(from, to, line);
    const world: SimulatedWorld = new SimulatedWorld(
      { ...FAULT_FREE_SIMULATION, nodes, founders: nodes, seed, recordMessages: false, settings: {}, frames: 'share' },
      { ...observer, invariantBroken() {} },
      {
        createNode(host) {
          const { id } = (host as SimulatedIncarnation).node;
          const write = startScript(splitCommand(options.node), world.clock, (line) => cluster.router.onLine(id, line));
          const greet = cluster.attach(id, write);
          greet();
          return {
            onFrame: (from, frame) => void deliver(from, id, (frame as LineFrame).line),
            onRequest() {},
            status: () => ({ role: 'running', term: 0, voters: [] }),
          };
        },
        linkAbilities: ['delay', 'messages', 'message-types'],
        usesHostDisks: false,
      },
    );
    const { clock } = world;
    const transport = new SimulatedTransport(world, seed, deliver, null);
    const raft = new RaftMonitor(options, observer, world, () => {});
    const cluster = new MaelstromCluster({ nodes, seed, clock, workload, options, observer, transport, raft });
    return {
      system: cluster.createRunningSystem(world, () => null),
      advance: async (isOver) => void world.runUntil(isOver, 600 * SECOND),
      stop: async () => world.stop(),
    };
  });
}

/** A context with its own microtask queue empties it after each script, even an empty one. */
const SETTLE_PROMISES = new vm.Script('');

/** Returns a function that writes a line to the script's standard input. */
function startScript([file = '', ...args]: readonly string[], clock: Clock, print: (line: string) => void) {
  let onLine: (line: string) => void;
  const setTimeout = (fire: () => void, ms: number) =>
    clock.after(ms * MS, () => {
      fire();
      SETTLE_PROMISES.runInContext(context);
    });
  const globals = {
    process: { argv: ['node', file, ...args] },
    console: { log: print, error() {} },
    readline: { createInterface: () => ({ on: (_: 'line', listener: typeof onLine) => (onLine = listener) }) },
    setTimeout,
    setInterval(fire: () => void, ms: number) {
      const tick = (): void => {
        cancel = setTimeout(tick, ms);
        fire();
      };
      let cancel = setTimeout(tick, ms);
      return () => cancel();
    },
    clearInterval: (cancel?: () => void) => cancel?.(),
  };
  const context = vm.createContext(globals, { microtaskMode: 'afterEvaluate' });
  vm.runInContext(readFileSync(file, 'utf8').replace("import readline from 'node:readline';", ''), context, file);
  return (line: string): boolean => {
    setTimeout(() => onLine(line), 0);
    return true;
  };
}
