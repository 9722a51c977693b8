/**
 * Starts the agent: the simulated Node process that runs a system file's functions and clients. It connects a `Channel`
 * to the agent's standard input and output, and reports why if the agent exits or hangs. That never counts against the
 * store.
 */

import { because, type Reason, reword } from '../../../history/reasons/reason.ts';
import { SECOND } from '../../../history/time-units.ts';
import { describeExit, findExitCauseLine } from '../../../world/processes/supervisor/exit-output.ts';
import type { ProgramEnding } from '../../../world/simulator/programs/ending.ts';
import { VIRTUAL_PATHS } from '../../../world/simulator/servers/view.ts';
import type { ServerWorld } from '../../../world/simulator/servers/world.ts';
import type { Clock } from '../../../world/world.ts';
import { Channel } from './channel.ts';
import { type AgentCalls, type ChannelToAgent, MESSAGE_MARK } from './protocol.ts';

/**
 * Only one thread runs at a time, so work in V8's background threads would only add stops. Most other flags of V8, such
 * as --single-threaded, make Node reject the code cache of its own modules.
 */
const NODE_FLAGS = ['--no-warnings', '--v8-pool-size=1', '--single-threaded-gc', '--no-concurrent-recompilation'];
/** Node reads all these certificates as it starts, and the built-in systems need none. */
const WITHOUT_PROJECT = { directory: VIRTUAL_PATHS.root, environment: { NODE_EXTRA_CA_CERTS: undefined } };
/** The agent is not woken for these calls. It reads them when it next runs. */
const DEFERRABLE_CALLS: readonly unknown[] = ['wrote', 'stateChanged', 'connect'] satisfies (keyof AgentCalls)[];
const PING_INTERVAL_NS = 5 * SECOND;
/** How long the agent's event loop may be blocked. Trials on real processes have the same limit. */
const PING_TIMEOUT_NS = 300 * SECOND;

export interface AgentListener {
  onOutput(line: string): void;
  /** Whether the agent is still loading the system. Other calls than `start` then wait. */
  isLoading?(): boolean;
  /** Called at most once. */
  onFailure(reason: Reason): void;
}

/** The agent runs in the project's `root`, whatever the user's working directory is. */
export function startAgent(
  world: ServerWorld,
  root: string | undefined,
  name: string,
  listener: AgentListener,
): ChannelToAgent {
  let lastCallLocation = name;
  let hasFailed = false;
  const giveUp = (reason: Reason): void => {
    if (!hasFailed) listener.onFailure(reason);
    hasFailed = true;
  };
  let lastDeliveryAt = 0;
  // While a program runs, its clock is ahead of the world's. So its messages are delayed, in order, until the world
  // reaches the time at which they were sent.
  const deliverAt = (at: number, deliver: () => void): void => {
    lastDeliveryAt = Math.max(lastDeliveryAt, at, world.clock.now());
    world.clock.after(lastDeliveryAt - world.clock.now(), deliver);
  };
  const command = [world.files.toVirtualPath(process.execPath), ...NODE_FLAGS, `${VIRTUAL_PATHS.compiled}/agent.cjs`];
  const program = world.startClient(
    { command, ...(root === undefined ? WITHOUT_PROJECT : { directory: world.files.toVirtualPath(root) }) },
    {
      line(line) {
        const [printed = '', at, message] = line.split(MESSAGE_MARK);
        if (printed !== '') listener.onOutput(printed);
        if (message !== undefined) deliverAt(Number(at), () => receive(message));
      },
      log: listener.onOutput,
      ended: (ending) => deliverAt(0, () => giveUp(reasonForEnd(ending, lastCallLocation))),
    },
  );
  const waitingLines: string[] = [];
  const agent: ChannelToAgent = new Channel((line, callee) => {
    if (typeof callee === 'string' && callee !== 'start' && listener.isLoading?.()) waitingLines.push(line);
    else if (DEFERRABLE_CALLS.includes(callee)) program.queueLine(line);
    else program.sendLine(line);
  });
  function receive(message: string): void {
    agent.receive(message);
    if (!listener.isLoading?.()) for (const line of waitingLines.splice(0)) program.sendLine(line);
  }
  agent.register({
    giveUp,
    calling(place) {
      lastCallLocation = place;
    },
  });
  watchForBlock(agent, world.clock, () => giveUp(because('code-blocked')));
  return agent;
}

/** Pings the agent. Operations time out inside it, so a trial would wait forever for an agent that is blocked. */
function watchForBlock(agent: ChannelToAgent, clock: Clock, onBlocked: () => void): void {
  clock.after(PING_INTERVAL_NS, () => {
    const cancel = clock.after(PING_TIMEOUT_NS, onBlocked);
    agent.call('ping', () => {
      cancel();
      watchForBlock(agent, clock, onBlocked);
    });
  });
}

function reasonForEnd({ reason, exit }: ProgramEnding, place: string): Reason {
  if (exit !== undefined)
    return because('process-crashed', {
      name: describeExit(exit),
      words: exit.output.length === 0 ? '' : findExitCauseLine(exit.output),
    });
  if (reason.data.name === 'spin') return because('code-spun', { place });
  return reword(reason, { subject: 'the system file or its client' });
}
