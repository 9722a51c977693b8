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
import { Inbox } from './inbox.ts';
import type { Body } from './message.ts';
import { MessageNetwork } from './network.ts';
import type { NodePrograms } from './node-programs.ts';
import { type MaelstromOptions, optionsFor, optionsSchema } from './options.ts';
import { DONE, OPERATIONS } from './requests.ts';
import { topologyOf } from './topology.ts';

/** Timeout for a node's reply to `init`. The startup timeout expires first. */
const GREETING_TIMEOUT_NS = 3_600_000_000_000;
/** The clients that send `init` are numbered from here, far above those of the workload. */
const FIRST_GREETER = 1_000_000;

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
  hasTrustedClient: true,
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
  const inboxes = new Map(nodes.map((node) => [node, new Inbox()]));
  const isReady = (node: NodeId): boolean => inboxes.get(node)?.isReady === true;
  /** The nodes that have answered `init` at least once. */
  const started = new Set<NodeId>();
  let isSpoiled = false;
  const onProtocolError = (node: NodeId, how: string): void => {
    // A program that has never answered `init` is a setup error, not a finding. An answer on the line before is still being handled.
    const report = () =>
      observer.failure(because('node-broke-protocol', { node, how }), started.has(node) ? { node } : null);
    if (isSpoiled) return;
    isSpoiled = true;
    if (started.has(node)) report();
    else setImmediate(report);
  };
  const network = new MessageNetwork(site, options, {
    say: (node, line, isFromPeer) => inboxes.get(node)?.put(line, isFromPeer) ?? false,
    onSendToPeer: (node) => inboxes.get(node)?.wroteToPeer(clock),
    onProtocolError,
    onSend: (line) => show('log-net-send', 'send', line),
    onReceive: (line) => show('log-net-recv', 'recv', line),
  });
  const context: ClientContext = { network, clock, workload, isReady, onProtocolError };

  let greeters = 0;
  const greet = async (node: NodeId, inbox: Inbox): Promise<void> => {
    const client = new MaelstromClient(context, node, FIRST_GREETER + greeters++);
    const greetings: Body[] = [{ type: 'init', node_id: node, node_ids: nodes }];
    if (workload === 'broadcast')
      greetings.push({ type: 'topology', topology: topologyOf(options.topology ?? 'line', nodes) });
    for (const body of greetings) {
      const { error } = await client.ask({ body, reply: DONE, mustSucceed: true }, clock.now() + GREETING_TIMEOUT_NS);
      // The supervisor reports a node that is down or silent.
      if (error !== null) return;
      started.add(node);
    }
    inbox.greeted();
  };
  const talk = (node: NodeId, say: (line: string) => boolean) => {
    // What peers sent before the first start is kept. What they sent to an earlier run is lost with it.
    const waiting = inboxes.get(node);
    const inbox = waiting?.say === null ? waiting : new Inbox();
    inbox.say = say;
    inboxes.set(node, inbox);
    // Deferred until the program is running.
    queueMicrotask(() => void greet(node, inbox));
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
    connect: ({ home, process }) => new MaelstromClient(context, home, process),
  };
  return inRealTime(system, stop);
}
