/**
 * Nodes that speak the Maelstrom protocol (https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): programs in any language
 * that read and write one JSON message a line. Ordeal is their network.
 */

import { because } from '../../history/reasons/reason.ts';
import { oneLine } from '../../runtime/visible.ts';
import { withoutOrders } from '../../world/operator.ts';
import { MachineWorld } from '../../world/processes/machine/world.ts';
import type { NodeCommands } from '../../world/processes/node-commands.ts';
import { openSite } from '../../world/processes/site.ts';
import type { Capability, NodeId } from '../../world/world.ts';
import {
  inRealTime,
  type RunningSystem,
  type StartPlan,
  type SystemObserver,
  type SystemRun,
  type TrialSystem,
} from '../running-system.ts';
import { type ClientContext, MaelstromClient } from './client.ts';
import type { Body } from './message.ts';
import { MessageNetwork } from './network.ts';
import type { NodePrograms } from './node-programs.ts';
import { type MaelstromOptions, optionsFor, optionsSchema } from './options.ts';
import { DONE, OPERATIONS } from './requests.ts';
import { topologyOf } from './topology.ts';

/** Timeout for a node's reply to `init`. The startup timeout expires first. */
const GREETING_TIMEOUT_NS = 3_600_000_000_000;

const capabilities: ReadonlySet<Capability> = new Set([
  'links',
  'delay',
  'messages',
  'kill',
  'pause',
  'wipe',
  'machine',
]);

const SIZE = { usual: 5, max: 100 };

export const maelstromWith = (programs: NodePrograms): TrialSystem => ({
  name: 'maelstrom',
  summary: 'nodes of your own that speak the Maelstrom protocol',
  size: SIZE,
  options: optionsFor(programs),
  given(options) {
    const {
      'first-node': firstNumber = 0,
      availability,
      'allow-gaps': allowsGaps,
    } = optionsSchema.omit({ node: true }).loose().safeParse(options).data ?? {};
    return { ...maelstromWith(programs), size: { ...SIZE, firstNumber }, promises: { availability, allowsGaps } };
  },
  operations: OPERATIONS,
  // The protocol's sets and counters have no keys, and need only converge.
  unsupportedWorkloads: new Map([
    ['set', 'g-set'],
    ['counter', 'g-counter'],
    ['log', 'kafka'],
  ]),
  worlds: { processes: capabilities },
  // No kills by default: most Maelstrom nodes keep their state only in memory. Some workloads need no links between nodes either.
  faults: (workload) => (['echo', 'unique-ids'].includes(workload) ? [] : ['partition']),
  start: (plan, { options }, observer) =>
    start(plan, optionsSchema.parse(options), programs.get(String(options.node)) ?? [], observer),
});

/** One run of a node's program. */
interface Life {
  readonly say: (line: string) => boolean;
  /** Whether it has answered `init`, and `topology` if it got one. */
  isReady: boolean;
}

async function start(
  plan: StartPlan,
  options: MaelstromOptions,
  command: readonly string[],
  observer: SystemObserver,
): Promise<SystemRun> {
  const { nodes, workload, equipment = [] } = plan;
  const show = (flag: keyof MaelstromOptions, prefix: string, text: string): void => {
    if (options[flag]) process.stderr.write(`${prefix}: ${oneLine(text)}\n`);
  };
  const logLine: SystemObserver['logLine'] = (line) => {
    show('log-stderr', line.node, line.text);
    observer.logLine(line);
  };
  const site = await openSite(plan, [], { ...observer, logLine });
  const { clock } = site;
  const lives = new Map<NodeId, Life>();
  const isReady = (node: NodeId): boolean => lives.get(node)?.isReady === true;
  let isSpoiled = false;
  const onProtocolError = (node: NodeId, how: string): void => {
    // A node that fails before the handshake completes is a setup error, not a finding.
    if (!isSpoiled) observer.failure(because('node-broke-protocol', { node, how }), isReady(node) ? { node } : null);
    isSpoiled = true;
  };
  const network = new MessageNetwork(site, options, {
    say: (node, line) => lives.get(node)?.say(line) ?? false,
    onProtocolError,
    onSend: (line) => show('log-net-send', 'send', line),
    onReceive: (line) => show('log-net-recv', 'recv', line),
  });
  const context: ClientContext = {
    network,
    clock,
    workload,
    isReady,
    onProtocolError,
    committed: new Set(),
    served: new Set(),
  };

  const greet = async (node: NodeId, life: Life): Promise<void> => {
    lives.set(node, life);
    const client = new MaelstromClient(context, node);
    const greetings: Body[] = [{ type: 'init', node_id: node, node_ids: nodes }];
    if (workload === 'broadcast')
      greetings.push({ type: 'topology', topology: topologyOf(options.topology ?? 'line', nodes) });
    for (const body of greetings) {
      const { error } = await client.ask({ body, reply: DONE, mustSucceed: true }, clock.now() + GREETING_TIMEOUT_NS);
      // The supervisor reports a node that is down or silent.
      if (error !== null) return;
    }
    life.isReady = true;
  };
  const talk = (node: NodeId, say: Life['say']) => {
    lives.delete(node);
    // Deferred until the program is running.
    queueMicrotask(() => void greet(node, { say, isReady: false }));
    return (line: string) => network.take(node, line);
  };
  const programs: NodeCommands = {
    start: ({ id }) => [{ command, talk: (say) => talk(id, say) }],
    ready: ({ id }) => isSpoiled || isReady(id),
  };
  const { setLinks, linkCounts } = network;
  const world = Object.assign(new MachineWorld(site, { ...plan, system: programs, equipment }, capabilities), {
    setLinks,
    linkCounts,
  });
  const stop = (): Promise<void> => {
    network.close();
    return world.stop();
  };
  await world.start().catch((error: unknown) => {
    network.close();
    throw error;
  });
  await world.syncAll();
  const system: RunningSystem = {
    world,
    operations: OPERATIONS,
    provesService: false,
    operator: withoutOrders(clock, () => null),
    traffic: network,
    connect: ({ home }) => new MaelstromClient(context, home),
  };
  return inRealTime(system, stop);
}
