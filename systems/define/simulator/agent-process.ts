/** Runs the agent in a world of servers, and says why if it ends or hangs. That is never the store's fault. */

import { because, type Reason } from '../../../history/reasons/reason.ts';
import { SECOND } from '../../../history/time-units.ts';
import { describeExit, findExitCauseLine } from '../../../world/processes/supervisor/exit-output.ts';
import type { ProgramEnding } from '../../../world/simulator/programs/ending.ts';
import { VIRTUAL_PATHS } from '../../../world/simulator/servers/view.ts';
import type { ServerWorld } from '../../../world/simulator/servers/world.ts';
import type { Clock } from '../../../world/world.ts';
import { Channel } from './channel.ts';
import { type AgentCalls, MESSAGE_MARK, type ToAgent } from './protocol.ts';

/**
 * Only one thread runs at a time. Optimising the WebAssembly of `fetch` would take as long as the rest of the start.
 */
const NODE_FLAGS = ['--no-warnings', '--v8-pool-size=1', '--no-wasm-tier-up', '--no-wasm-dynamic-tiering'];
/** Node reads all these certificates as it starts, and the built-in systems need none. */
const WITHOUT_PROJECT = { directory: VIRTUAL_PATHS.root, environment: { NODE_EXTRA_CA_CERTS: undefined } };
/** These need no step of their own. */
const NOT_URGENT: readonly unknown[] = ['wrote', 'stateChanged', 'connect'] satisfies (keyof AgentCalls)[];
const PING_EVERY_NS = 5 * SECOND;
/** As on processes. */
const BLOCKED_NS = 300 * SECOND;

export interface AgentListener {
  printed(line: string): void;
  /** Called at most once. */
  failed(reason: Reason): void;
}

/** It runs in the project's `root`, wherever the command was typed. */
export function startAgent(
  world: ServerWorld,
  root: string | undefined,
  name: string,
  listener: AgentListener,
): ToAgent {
  let lastCalled = name;
  let hasFailed = false;
  const giveUp = (reason: Reason): void => {
    if (!hasFailed) listener.failed(reason);
    hasFailed = true;
  };
  let heardAt = 0;
  // Within a step, a program's clock runs ahead of the world's. No answer may be recorded before it was given.
  const hear = (at: number, heard: () => void): void => {
    heardAt = Math.max(heardAt, at, world.clock.now());
    world.clock.after(heardAt - world.clock.now(), heard);
  };
  const command = [world.files.toVirtualPath(process.execPath), ...NODE_FLAGS, `${VIRTUAL_PATHS.compiled}/agent.cjs`];
  const program = world.startClient(
    { command, ...(root === undefined ? WITHOUT_PROJECT : { directory: world.files.toVirtualPath(root) }) },
    {
      line(line) {
        const [printed = '', at, message] = line.split(MESSAGE_MARK);
        if (printed !== '') listener.printed(printed);
        if (message !== undefined) hear(Number(at), () => agent.take(message));
      },
      log: listener.printed,
      ended: (ending) => hear(0, () => giveUp(reasonForEnd(ending, lastCalled))),
    },
  );
  const agent: ToAgent = new Channel((line, callee) =>
    NOT_URGENT.includes(callee) ? program.queueLine(line) : program.sendLine(line),
  );
  agent.offer({
    giveUp,
    calling(place) {
      lastCalled = place;
    },
  });
  watchForBlock(agent, world.clock, () => giveUp(because('code-blocked')));
  return agent;
}

/** The timeouts of operations are the agent's, so a trial would wait forever for one that is blocked. */
function watchForBlock(agent: ToAgent, clock: Clock, blocked: () => void): void {
  clock.after(PING_EVERY_NS, () => {
    const cancel = clock.after(BLOCKED_NS, blocked);
    agent.call('ping', () => {
      cancel();
      watchForBlock(agent, clock, blocked);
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
  return { ...reason, text: reason.text.replace(`node ${reason.data.node}`, 'the system file or its client') };
}
