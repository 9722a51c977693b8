/**
 * Entry point of the agent: a Node process inside the simulator that runs a system file's functions and clients, so
 * that their timers and sockets are simulated. It takes the calls of ../protocol.ts on standard input, answers on
 * standard output, and never exits by itself.
 *
 * Each trial starts it anew, so it must not import zod, yaml, tsx or the checker, which are slow to load.
 */

import { because, reasonFor } from '../../../../history/reasons/reason.ts';
import { LineSplitter } from '../../../../runtime/line-splitter.ts';
import { onForeignExit } from '../../../../runtime/user-code/foreign-exit.ts';
import { MONOTONIC_ORIGIN_NS } from '../../../../world/simulator/protocol/constants.ts';
import type { SystemObserver } from '../../../running-system.ts';
import { reasonForStrayError, startAdapter } from '../../adapter.ts';
import { onStrayError } from '../../client/client-mistakes.ts';
import { startNodes } from '../../start-nodes.ts';
import { Channel } from '../channel.ts';
import { type AgentPlan, type AgentStartResult, type ChannelToSimulator, MESSAGE_MARK } from '../protocol.ts';
import { loadSystem } from './load.ts';
import { SimulatedMachines } from './machines.ts';
import { serveSystem } from './serve.ts';

// Writes must block. Otherwise Node buffers output when the pipe is full: an exit would lose it, and a loop that prints
// would go unseen.
for (const stream of [process.stdout, process.stderr]) Reflect.get(stream, '_handle')?.setBlocking(true);
const write = process.stdout.write.bind(process.stdout);
// Standard output is part of the trace hash, so what the user's code prints is redirected to standard error.
Object.defineProperty(process, 'stdout', { get: () => process.stderr });
// A worker or a fork of the system file would inherit our flags.
process.execArgv = [];

// Optimising the WebAssembly of `fetch` would take as long as the rest of the start. This flag ends the use of Node's
// code cache, so it waits until `fetch` has been loaded.
const wasm = Object.getOwnPropertyDescriptor(globalThis, 'WebAssembly') as PropertyDescriptor;
Object.defineProperty(globalThis, 'WebAssembly', {
  get() {
    process.getBuiltinModule('node:v8').setFlagsFromString('--no-wasm-tier-up --no-wasm-dynamic-tiering');
    Object.defineProperty(globalThis, 'WebAssembly', wasm);
    return wasm.value;
  },
  set: (value) => Object.defineProperty(globalThis, 'WebAssembly', { ...wasm, value }),
});

/** Virtual time since the trial began. It is rounded up to microseconds, because each reading adds a nanosecond. */
const nowNs = (): number => Math.ceil(Number(process.hrtime.bigint()) / 1000) * 1000 - MONOTONIC_ORIGIN_NS;

const simulator: ChannelToSimulator = new Channel((line) => write(`${MESSAGE_MARK}${nowNs()}${MESSAGE_MARK}${line}\n`));
simulator.register({
  start: (plan, started) => void start(plan).then(started, (error) => simulator.call('giveUp', reasonFor(error))),
  ping: (done) => done(),
});
onForeignExit((code, place) => simulator.call('giveUp', because('code-exited', { code, place })));

const input = new LineSplitter();
process.stdin.on('data', (chunk: Buffer) => {
  for (const line of input.split(chunk)) simulator.receive(line);
});

const observer: SystemObserver = {
  nodeEvent: (event) => simulator.call('nodeEvent', event),
  logLine: (line) => simulator.call('logLine', line),
  failure: (reason, detail) => simulator.call('failure', reason, detail),
  invariantBroken: (violation, client) => simulator.call('invariantBroken', violation, client),
  termPolled: (poll) => simulator.call('termPolled', poll),
  message() {},
};

let lastCallLocation = '';

/**
 * Tells the simulator which user function runs next. The tracer kills a program that spins, but cannot say where it
 * was.
 */
function reportCall(location: string): void {
  if (location !== lastCallLocation) simulator.call('calling', location);
  lastCallLocation = location;
}

async function start({ source, plan, options, layout, clientCommand }: AgentPlan): Promise<AgentStartResult> {
  const loaded = { ...(await loadSystem(source, reportCall)), clientCommand };
  let areNodesUp = false;
  // Report unhandled errors until the nodes are up. After that the adapter reports them.
  onStrayError(
    (errorKind, error) => areNodesUp || simulator.call('giveUp', reasonForStrayError(errorKind, error, loaded)),
  );
  const { running } = await startAdapter(loaded, plan, options, observer, (sharedFields) =>
    startNodes(loaded.system, loaded.folder, plan, sharedFields, observer, (machines) =>
      new SimulatedMachines(simulator, machines, layout).start(plan.knownOperations === undefined),
    ).finally(() => {
      areNodesUp = true;
    }),
  );
  return serveSystem(simulator, running, reportCall);
}
