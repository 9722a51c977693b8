/**
 * Nodes that speak the Maelstrom protocol (https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): programs
 * in any language that read and write one JSON message a line. Ordeal is their network.
 */

import type { TrialSystem } from '../running-system.ts';
import { withLogPrinting } from './cluster.ts';
import type { NodePrograms } from './node-programs.ts';
import { buildMaelstromOptionsSchema, optionsSchema } from './options.ts';
import { PROCESS_CAPABILITIES, startProcesses } from './processes/start.ts';
import { OPERATIONS } from './requests.ts';
import { SIMULATOR_CAPABILITIES, startSimulated } from './simulator/start.ts';

const SIZE = { usual: 5, max: 100 };
const optionsWithoutNode = optionsSchema.omit({ node: true }).loose();

export const createMaelstromSystem = (programs: NodePrograms): TrialSystem => ({
  name: 'maelstrom',
  summary: 'nodes of your own that speak the Maelstrom protocol',
  size: SIZE,
  options: buildMaelstromOptionsSchema(programs),
  withOptions(options) {
    const {
      'first-node': firstNumber = 0,
      availability,
      'allow-gaps': allowsGaps,
      raft,
    } = optionsWithoutNode.safeParse(options).data ?? {};
    const guarantees = { availability, allowsGaps };
    return { ...createMaelstromSystem(programs), size: { ...SIZE, firstNumber }, guarantees, hasStatus: raft === true };
  },
  operations: OPERATIONS,
  hasTrustedClient: true,
  // The protocol's sets and counters have no keys, and need only converge.
  unsupportedWorkloads: new Map([
    ['set', 'g-set'],
    ['counter', 'g-counter'],
    ['log', 'kafka'],
  ]),
  worlds: { processes: PROCESS_CAPABILITIES, simulator: SIMULATOR_CAPABILITIES },
  runsPrograms: true,
  // No kills by default: most Maelstrom nodes keep their state only in memory. Some workloads need no links between
  // nodes either.
  faults: (workload) => (['echo', 'unique-ids'].includes(workload) ? [] : ['partition']),
  start(plan, settings, observer, watchOptions) {
    // A run that records no messages, such as a determinism check, prints none either.
    const quiet = watchOptions.recordMessages
      ? {}
      : { 'log-stderr': false, 'log-net-send': false, 'log-net-recv': false };
    const options = { ...optionsSchema.parse(settings.options), ...quiet };
    const command = programs.get(options.node) ?? [];
    const printingObserver = withLogPrinting(
      watchOptions.invariants ? observer : { ...observer, invariantBroken: () => {} },
      options,
    );
    return plan.world === 'processes'
      ? startProcesses(plan, options, command, printingObserver)
      : startSimulated({ ...plan, options, command }, settings, printingObserver, watchOptions);
  },
});
