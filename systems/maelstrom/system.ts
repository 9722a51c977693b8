/**
 * Nodes that speak the Maelstrom protocol (https://github.com/jepsen-io/maelstrom/blob/main/doc/protocol.md): programs
 * in any language that read and write one JSON message a line. Ordeal is their network.
 */

import type { TrialSystem } from '../running-system.ts';
import { showingLogs } from './cluster.ts';
import type { NodePrograms } from './node-programs.ts';
import { optionsFor, optionsSchema } from './options.ts';
import { ON_PROCESSES, startProcesses } from './processes/start.ts';
import { OPERATIONS } from './requests.ts';
import { IN_SIMULATOR, startSimulated } from './simulator/start.ts';

const SIZE = { usual: 5, max: 100 };
const givenSchema = optionsSchema.omit({ node: true }).loose();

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
      raft,
    } = givenSchema.safeParse(options).data ?? {};
    const promises = { availability, allowsGaps };
    return { ...maelstromWith(programs), size: { ...SIZE, firstNumber }, promises, hasStatus: raft === true };
  },
  operations: OPERATIONS,
  hasTrustedClient: true,
  // The protocol's sets and counters have no keys, and need only converge.
  unsupportedWorkloads: new Map([
    ['set', 'g-set'],
    ['counter', 'g-counter'],
    ['log', 'kafka'],
  ]),
  worlds: { processes: ON_PROCESSES, simulator: IN_SIMULATOR },
  runsPrograms: true,
  // No kills by default: most Maelstrom nodes keep their state only in memory. Some workloads need no links between
  // nodes either.
  faults: (workload) => (['echo', 'unique-ids'].includes(workload) ? [] : ['partition']),
  start(plan, settings, observer, watching) {
    // A probe's messages and logs are not the trial's.
    const quiet = watching.recordMessages ? {} : { 'log-stderr': false, 'log-net-send': false, 'log-net-recv': false };
    const options = { ...optionsSchema.parse(settings.options), ...quiet };
    const command = programs.get(options.node) ?? [];
    const told = showingLogs(watching.invariants ? observer : { ...observer, invariantBroken: () => {} }, options);
    return plan.world === 'processes'
      ? startProcesses(plan, options, command, told)
      : startSimulated({ ...plan, options, command }, settings, told, watching);
  },
});
