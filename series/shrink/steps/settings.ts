/**
 * Lowers a spec's numbers, and restores its defaults. Background faults are the simulator's own, such as message loss
 * (`spec.simulation`), as opposed to the nemesis's (`spec.schedule`).
 */

import { isDeepStrictEqual } from 'node:util';
import { paramsOf, withParams } from '../../../nemesis/scheduling/params.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
} from '../../../world/simulator/options.ts';
import type { FailingRun } from './step.ts';

const FAULT_FREE = {
  network: FAULT_FREE_NETWORK,
  disk: FAULT_FREE_DISK,
  process: FAULT_FREE_PROCESS,
  clock: EXACT_CLOCKS,
};
const DEFAULTS: Partial<CompleteSpec> = {
  writeOnceKeys: false,
  reads: 'read-index',
  snapshotThresholdBytes: 4_000_000,
  clientsAfterMs: null,
  clientCrashPpm: undefined,
};

/** Copies of the settings, in each of which one more has its default. */
export function resetEach<Settings extends object>(settings: Settings, defaults: Partial<Settings>): Settings[] {
  return Object.entries(defaults)
    .filter(([name, value]) => !isDeepStrictEqual(settings[name as keyof Settings], value))
    .map(([name, value]) => ({ ...settings, [name]: value }));
}

const listBelow = (limit: number, first = 1): number[] => Array.from({ length: limit - first }, (_, at) => first + at);

export const proposeDefaultSettings = ({ spec }: FailingRun): CompleteSpec[] => resetEach(spec, DEFAULTS);

export function proposePlainFinalReads({ spec }: FailingRun): CompleteSpec[] {
  if (spec.examineReplicas === undefined) return [];
  const milder = resetEach(spec.examineReplicas, { restart: undefined, failover: undefined });
  return [undefined, ...milder].map((examineReplicas) => ({ ...spec, examineReplicas }));
}

export function proposeNoBackgroundFaults({ spec }: FailingRun): CompleteSpec[] {
  return [null, spec.simulation && { ...spec.simulation, ...FAULT_FREE }]
    .filter((simulation) => !isDeepStrictEqual(simulation, spec.simulation))
    .map((simulation) => ({ ...spec, simulation }));
}

const BACKGROUND_GROUPS = ['network', 'disk', 'process', 'clock'] as const;

export const listBackgroundFaults = ({ simulation }: CompleteSpec) =>
  BACKGROUND_GROUPS.filter((group) => simulation && !isDeepStrictEqual(simulation[group], FAULT_FREE[group]));

export const proposeFewerBackgroundGroups = ({ spec }: FailingRun): CompleteSpec[] =>
  spec.simulation ? resetEach(spec.simulation, FAULT_FREE).map((simulation) => ({ ...spec, simulation })) : [];

export function* proposeFewerBackgroundFaults({ spec }: FailingRun): Iterable<CompleteSpec> {
  const { simulation } = spec;
  if (simulation === null) return;
  for (const group of BACKGROUND_GROUPS)
    for (const settings of resetEach<object>(simulation[group], FAULT_FREE[group]))
      yield { ...spec, simulation: { ...simulation, [group]: settings } };
}

export const proposeFewerKeys = ({ spec }: FailingRun): CompleteSpec[] =>
  listBelow(spec.keys).map((keys) => ({ ...spec, keys }));

/** Each client keeps its own rate. */
export function proposeFewerClients({ spec, form }: FailingRun): CompleteSpec[] {
  const likeliest = [2, spec.nodes, Math.max(spec.nodes, Math.ceil(spec.clients / 2))];
  return listBelow(spec.clients)
    .filter((clients) => form === 'quick' || likeliest.includes(clients))
    .map((clients) => ({
      ...spec,
      clients,
      ratePerSecond: Math.ceil((spec.ratePerSecond * clients) / spec.clients),
      operations: spec.operations?.filter(([client]) => client < clients) ?? null,
    }));
}

export const proposeFewerNodes = ({ spec }: FailingRun): CompleteSpec[] => [
  ...listBelow(spec.spares, 0).map((spares) => withNodes(spec, spec.nodes, spares)),
  ...listBelow(spec.nodes).map((nodes) => withNodes(spec, nodes, spec.spares)),
];

/** Removed nodes are also dropped from the faults' parameters. */
function withNodes(spec: CompleteSpec, nodes: number, spares: number): CompleteSpec {
  const remainingNodes = nodesOf(spec).slice(0, nodes + spares);
  const schedule = spec.schedule.map((fault) => {
    const { order: allNodes, size } = paramsOf(fault);
    const order = allNodes?.filter((node) => remainingNodes.includes(node));
    return order ? withParams(fault, { order, size: size && Math.min(size, order.length) }) : fault;
  });
  return { ...spec, nodes, spares, schedule };
}
