/**
 * Starts a system file in the simulator. Its functions use promises, timers and sockets, so they run in the agent: a
 * Node process under the tracer, where all of these are simulated. The agent runs the same adapter as a trial on
 * processes.
 */

import { type Reason, ReasonError } from '../../../history/reasons/reason.ts';
import { maskSecrets } from '../../../runtime/secrets.ts';
import { formatFileName } from '../../../runtime/stack.ts';
import { type MachineView, VIRTUAL_PATHS } from '../../../world/simulator/servers/view.ts';
import { ServerWorld } from '../../../world/simulator/servers/world.ts';
import type { StartPlan, SystemObserver, SystemRun, SystemSettings, WatchOptions } from '../../running-system.ts';
import { hasLinks, planMachines } from '../start-nodes.ts';
import type { AnySystem } from '../system.ts';
import { startAgent } from './agent-process.ts';
import { askingAgent, offerWorld } from './nodes.ts';
import { prepared } from './prepare.ts';
import type { Started, ToAgent } from './protocol.ts';
import type { SystemSource } from './source.ts';
import { type Readable, standIn } from './stand-in.ts';

export async function startSimulated(
  system: AnySystem,
  source: SystemSource,
  plan: StartPlan,
  { options, simulation }: SystemSettings,
  given: SystemObserver,
  { trace, listsFiles, signal }: WatchOptions,
): Promise<SystemRun> {
  const project = source.is === 'file' ? source.project() : undefined;
  const readable: Readable = (data) => withTexts(data, (text) => maskSecrets(withRealFiles(text, world.files)));
  const observer: SystemObserver = { ...given, failure: (reason, detail) => given.failure(readable(reason), detail) };
  let agent: ToAgent;
  const world: ServerWorld = await ServerWorld.open(
    {
      ...planMachines(system, plan),
      system: askingAgent(() => agent, system, source.is === 'file'),
      project: project?.shown,
      hasLinks: hasLinks(system),
      environment: plan.environment,
      simulation,
      trace,
      listsFiles,
    },
    observer,
  );
  try {
    const { files, clock, layout } = world;
    const start: { result?: Started; failure?: Reason; isOver?: true } = {};
    const sent = await prepared(source, system, files);
    agent = startAgent(world, project?.root, `the system "${system.name}"`, {
      printed: (text) => observer.logLine({ at: clock.now(), node: 'client', level: 'info', text }),
      failed(reason) {
        if (start.isOver) observer.failure(reason, null);
        else start.failure = reason;
      },
    });
    offerWorld(agent, world, observer);
    const running = standIn(agent, system, world, readable);
    const { seed, workload, founders, nodes, startMs, equipment = [] } = plan;
    const forAgent = {
      source: sent,
      // Nothing that differs between two runs of a seed may reach the agent.
      plan: { seed, world: plan.world, workload, founders, nodes, startMs, equipment, directory: '' },
      options: withTexts(Object.fromEntries(Object.entries(options).sort()), (text) => files.toVirtualPath(text)),
      layout,
    };
    agent.call('start', forAgent, (result) => Object.assign(start, { result }));
    await world.advance(() => (start.result ?? start.failure) !== undefined || signal?.aborted === true);
    start.isOver = true;
    if (start.failure !== undefined) throw new ReasonError(readable(start.failure));
    if (start.result === undefined) throw new Error('the trial was interrupted while its nodes started');
    return {
      system: running(start.result),
      advance: (over, slice) => world.advance(over, slice),
      calm: () => world.stopBackgroundFaults(),
      simulated: world.simulated,
      stop: () => world.stop(),
    };
  } catch (error) {
    await world.stop();
    throw error;
  }
}

function withTexts<T>(data: T, change: (text: string) => string): T {
  return JSON.parse(JSON.stringify(data), (_, value) => (typeof value === 'string' ? change(value) : value));
}

/** A place in a file is named from the working directory, as on processes. */
function withRealFiles(text: string, view: MachineView): string {
  const places = new RegExp(String.raw`(?<![\w/])${VIRTUAL_PATHS.project}/[^\s:]+(?=:\d)`, 'g');
  return view.withRealPaths(text.replace(places, (file) => formatFileName(view.toRealPath(file))));
}
