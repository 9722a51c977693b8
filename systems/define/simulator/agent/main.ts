/**
 * The agent: runs a system file inside the simulator. Each trial starts it anew, so it must not import zod, yaml, tsx
 * or the checker. It never ends by itself.
 */

import { because, reasonFor } from '../../../../history/reasons/reason.ts';
import { learnSecrets } from '../../../../runtime/secrets.ts';
import { onForeignExit } from '../../../../runtime/user-code/foreign-exit.ts';
import { MONOTONIC_ORIGIN_NS } from '../../../../world/simulator/protocol/constants.ts';
import type { SystemObserver } from '../../../running-system.ts';
import { reasonForStrayError, startAdapter } from '../../adapter.ts';
import { onStrayError } from '../../client/client-mistakes.ts';
import { startNodes } from '../../start-nodes.ts';
import { Channel } from '../channel.ts';
import { type AgentPlan, MESSAGE_MARK, type Started, type ToSimulator } from '../protocol.ts';
import { load } from './load.ts';
import { SimulatedMachines } from './machines.ts';
import { serve } from './serve.ts';

// Node would keep in memory what a full pipe refuses: an exit would lose it, and a loop that prints would go unseen.
for (const stream of [process.stdout, process.stderr]) Reflect.get(stream, '_handle')?.setBlocking(true);
const write = process.stdout.write.bind(process.stdout);
// What is written to standard output is part of the trace, and a print should not be.
Object.defineProperty(process, 'stdout', { get: () => process.stderr });
// A worker or a fork of the system file would inherit our flags.
process.execArgv = [];

/** Virtual time since the trial began. It is rounded up to microseconds, because each reading adds a nanosecond. */
const nowNs = (): number => Math.ceil(Number(process.hrtime.bigint()) / 1000) * 1000 - MONOTONIC_ORIGIN_NS;

const simulator: ToSimulator = new Channel((line) => write(`${MESSAGE_MARK}${nowNs()}${MESSAGE_MARK}${line}\n`));
simulator.offer({
  start: (plan, started) => void start(plan).then(started, (error) => simulator.call('giveUp', reasonFor(error))),
  ping: (done) => done(),
});
onForeignExit((code, place) => simulator.call('giveUp', because('code-exited', { code, place })));

let unfinished = '';
process.stdin.setEncoding('utf8').on('data', (text: string) => {
  const lines = text.split('\n');
  lines[0] = unfinished + lines[0];
  unfinished = lines.pop() ?? '';
  for (const line of lines) simulator.take(line);
});

const observer: SystemObserver = {
  nodeEvent: (event) => simulator.call('nodeEvent', event),
  logLine: (line) => simulator.call('logLine', line),
  failure: (reason, detail) => simulator.call('failure', reason, detail),
  invariantBroken: (violation, client) => simulator.call('invariantBroken', violation, client),
  message() {},
};

let lastCalled = '';

/** The tracer kills a program that loops, and cannot say where it was. */
function calling(place: string): void {
  if (place !== lastCalled) simulator.call('calling', place);
  lastCalled = place;
}

async function start({ source, plan, options, layout }: AgentPlan): Promise<Started> {
  for (const values of [process.env, options]) learnSecrets(values);
  const written = await load(source, calling);
  let areNodesUp = false;
  // Afterwards the adapter reports them.
  onStrayError((what, error) => areNodesUp || simulator.call('giveUp', reasonForStrayError(what, error, written)));
  const { running } = await startAdapter(written, plan, options, observer, (common) =>
    startNodes(written.system, written.folder, plan, common, observer, (machines) =>
      new SimulatedMachines(simulator, machines, layout).start(),
    ).finally(() => {
      areNodesUp = true;
    }),
  );
  return serve(simulator, running, calling);
}
