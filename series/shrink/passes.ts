/**
 * The passes with which shrink.ts shrinks a failing simulated trial. Each proposes smaller specs in one respect, and
 * those that save the most run first. Background faults are the simulator's own, such as message loss
 * (`spec.simulation`), as opposed to the nemesis's (`spec.schedule`).
 */

import { MS } from '../../history/time-units.ts';
import { messageType } from '../../nemesis/faults/message-type.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { draws } from '../../seed/draw.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodesOf } from '../../trial/spec/spec.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
} from '../../world/simulator/options.ts';
import type { ExecutionDetails } from '../summary.ts';

/**
 * Yields candidate specs. The caller tells `next` whether it accepted the previous one. Each pass must track the latest
 * accepted spec, because further candidates build on it.
 */
export type CandidateGenerator = Generator<CompleteSpec, void, boolean>;

export interface ShrinkPass {
  readonly name: string;
  begin(spec: CompleteSpec, details: ExecutionDetails): CandidateGenerator;
}

export const SHRINK_PASSES: readonly ShrinkPass[] = [
  { name: 'named message types', begin: nameMessageTypes },
  { name: 'an earlier end', begin: endEarlier },
  { name: 'no background faults', begin: removeAllBackgroundFaults },
  { name: 'fewer faults', begin: removeFaults },
  { name: 'fewer attacks on the leader', begin: removeHops },
  { name: 'fewer operations', begin: removeOperations },
  { name: 'no write-once keys', begin: removeWriteOnceKeys },
  { name: 'fewer nodes', begin: removeNodes },
  { name: 'fewer clients', begin: removeClients },
  { name: 'fewer keys', begin: removeKeys },
  { name: 'fewer background faults', begin: removeEachBackgroundFault },
  { name: 'smaller numbers', begin: simplifySettings },
  { name: 'fewer operations, with different random choices', begin: halveWithOtherSeeds },
];

/** Names the types that faults chose from the traffic. In a smaller trial they would choose others. */
function* nameMessageTypes(spec: CompleteSpec, { faultParams }: ExecutionDetails): CandidateGenerator {
  const schedule = spec.schedule.map((fault, index) => {
    const choosesType = fault.kind === messageType.name && Object(fault.asked).type === undefined;
    return choosesType ? { ...fault, asked: faultParams?.[index] ?? fault.asked } : fault;
  });
  if (!isSameJson(schedule, spec.schedule)) yield { ...spec, schedule };
}

/** Tries ending the trial earlier, for example right after the anomaly. */
function* endEarlier(spec: CompleteSpec, { shownAfterNs }: ExecutionDetails): CandidateGenerator {
  const anomalyMs = Math.ceil(shownAfterNs / MS) + 1;
  const ends = new Set([anomalyMs, Math.ceil(anomalyMs * 1.2) + 50]);
  for (const share of [8, 4, 2]) ends.add(Math.ceil(spec.timeMs / share));
  ends.add(Math.ceil((spec.timeMs * 3) / 4));
  for (const timeMs of [...ends].filter((end) => end >= 100 && end < spec.timeMs).sort((a, b) => a - b)) {
    const schedule = spec.schedule.filter(({ at }) => at < timeMs * MS);
    if (yield withSchedule({ ...spec, timeMs }, schedule)) return;
  }
}

function* removeAllBackgroundFaults(spec: CompleteSpec): CandidateGenerator {
  const { simulation } = spec;
  if (simulation === null) return;
  if (yield { ...spec, simulation: null }) return;
  const faultFree = {
    network: FAULT_FREE_NETWORK,
    disk: FAULT_FREE_DISK,
    process: FAULT_FREE_PROCESS,
    clock: EXACT_CLOCKS,
  };
  const candidate = { ...spec, simulation: { ...simulation, ...faultFree } };
  if (!isSameJson(candidate, spec)) yield candidate;
}

function* removeFaults(spec: CompleteSpec): CandidateGenerator {
  yield* removeChunks(spec.schedule, (schedule) => withSchedule(spec, schedule));
}

/**
 * A chase fault is a list of attacks on the leader, called hops. This removes hops, and then simplifies the remaining
 * ones.
 */
function* removeHops(spec: CompleteSpec): CandidateGenerator {
  let current = spec;
  for (let faultIndex = 0; faultIndex < current.schedule.length; faultIndex++) {
    const hops = hopsOf(current.schedule[faultIndex]);
    if (hops === null) continue;
    const buildSpec = (rest: readonly Hop[]): CompleteSpec => withHops(spec, faultIndex, rest);
    let kept = hops;
    const pass = removeChunks(hops, buildSpec);
    for (let step = pass.next(); !step.done; ) {
      const accepted = yield {
        ...step.value,
        schedule: current.schedule.with(faultIndex, step.value.schedule[faultIndex] as ScheduledFault),
      };
      if (accepted) kept = hopsOf(step.value.schedule[faultIndex]) ?? kept;
      step = pass.next(accepted);
    }
    current = withHops(current, faultIndex, kept);
    for (const defaults of [{ order: 'none' }, { company: 0 }, { lagNs: 0 }])
      for (let hop = 0; hop < kept.length; hop++) {
        const simpler = { ...(kept[hop] as Hop), ...defaults };
        if (isSameJson(simpler, kept[hop])) continue;
        const candidate = withHops(current, faultIndex, kept.with(hop, simpler));
        if (!(yield candidate)) continue;
        current = candidate;
        kept = kept.with(hop, simpler);
      }
  }
}

type Hop = { readonly [name: string]: unknown };

function hopsOf(fault: ScheduledFault | undefined): readonly Hop[] | null {
  const parameters = fault?.asked as { readonly hops?: readonly Hop[] } | null | undefined;
  return Array.isArray(parameters?.hops) ? parameters.hops : null;
}

function withHops(spec: CompleteSpec, faultIndex: number, hops: readonly Hop[]): CompleteSpec {
  const fault = spec.schedule[faultIndex] as ScheduledFault;
  const parameters = { ...(fault.asked as object), hops } as unknown as ScheduledFault['asked'];
  return { ...spec, schedule: spec.schedule.with(faultIndex, { ...fault, asked: parameters }) };
}

function* removeOperations(spec: CompleteSpec, details: ExecutionDetails): CandidateGenerator {
  // Operations on write-once keys share the sequence number of the one that they accompany.
  const turns = new Map(details.performed.map((turn) => [turn.join(), turn]));
  const performed = [...turns.values()].map(([client, count]): [number, number] => [client, count]);
  const planned = spec.operations?.length ?? Number.POSITIVE_INFINITY;
  let start = spec;
  // Start by listing only the operations that actually ran. This drops those planned for after the trial's end.
  if (performed.length < planned) {
    start = { ...spec, operations: performed };
    if (!(yield start)) return;
  }
  yield* removeChunks(start.operations ?? [], (operations) => ({ ...start, operations }));
}

function* removeWriteOnceKeys(spec: CompleteSpec): CandidateGenerator {
  if (spec.writeOnceKeys) yield { ...spec, writeOnceKeys: false };
}

/** Other seeds are worth trying only with at least this many operations. */
const MANY_OPERATIONS = 10;
const OTHER_SEEDS = 16;

/**
 * Some failures depend on byte offsets in a file, or on the order of two messages. Removing any one operation then
 * shifts everything after it and loses the failure. So this pass tries half of the operations with other seeds, which
 * may fail the same way.
 */
function* halveWithOtherSeeds(spec: CompleteSpec): CandidateGenerator {
  const { operations } = spec;
  if (operations === null || operations.length < MANY_OPERATIONS) return;
  const half = Math.ceil(operations.length / 2);
  const draw = draws(spec.seed, 'shrink.dice');
  for (let attempt = 0; attempt < OTHER_SEEDS; attempt++)
    for (const rest of [operations.slice(half), operations.slice(0, half), operations.filter((_, at) => at % 2 === 0)])
      if (yield { ...spec, seed: draw(attempt), operations: rest }) return;
}

function* removeNodes(spec: CompleteSpec): CandidateGenerator {
  for (let spares = 0; spares < spec.spares; spares++) if (yield withNodes(spec, spec.nodes, spares)) return;
  for (const nodes of [1, 2, 3, 4, 5, 6]) {
    if (nodes >= spec.nodes) return;
    if (yield withNodes(spec, nodes, spec.spares)) return;
  }
}

function* removeClients(spec: CompleteSpec): CandidateGenerator {
  for (let clients = 1; clients < spec.clients; clients++) {
    const operations = spec.operations?.filter(([client]) => client < clients) ?? null;
    // Scale the total rate, so that the rate per client stays the same.
    const ratePerSecond = Math.ceil((spec.ratePerSecond * clients) / spec.clients);
    if (yield { ...spec, clients, ratePerSecond, operations }) return;
  }
}

function* removeKeys(spec: CompleteSpec): CandidateGenerator {
  for (let keys = 1; keys < spec.keys; keys++) if (yield { ...spec, keys }) return;
}

/** Resets the simulator's settings to their fault-free values, one by one. */
function* removeEachBackgroundFault(spec: CompleteSpec): CandidateGenerator {
  let current = spec;
  const faultFree = {
    network: FAULT_FREE_NETWORK,
    disk: FAULT_FREE_DISK,
    process: FAULT_FREE_PROCESS,
    clock: EXACT_CLOCKS,
  };
  for (const group of ['network', 'disk', 'process', 'clock'] as const) {
    for (const [name, value] of Object.entries(faultFree[group])) {
      const { simulation } = current;
      if (simulation === null) return;
      const settings = simulation[group] as Record<string, unknown>;
      if (isSameJson(settings[name], value)) continue;
      const candidate = { ...current, simulation: { ...simulation, [group]: { ...settings, [name]: value } } };
      if (yield candidate as CompleteSpec) current = candidate as CompleteSpec;
    }
  }
}

/** Restores default replica settings and shortens faults. */
function* simplifySettings(spec: CompleteSpec): CandidateGenerator {
  let current = spec;
  const defaults: Partial<CompleteSpec>[] = [
    { reads: 'read-index' },
    { snapshotThresholdBytes: 4_000_000 },
    { clientsAfterMs: null },
  ];
  for (const change of defaults) {
    const candidate = { ...current, ...change };
    if (!isSameJson(candidate, current) && (yield candidate)) current = candidate;
  }
  for (let faultIndex = 0; faultIndex < current.schedule.length; faultIndex++) {
    for (let tries = 0; tries < 6; tries++) {
      const fault = current.schedule[faultIndex] as ScheduledFault;
      const durationNs = Math.floor(fault.durationNs / 2 / MS) * MS;
      if (durationNs < 10 * MS) break;
      const schedule = current.schedule.with(faultIndex, { ...fault, durationNs });
      const candidate = { ...current, schedule };
      if (!(yield candidate)) break;
      current = candidate;
    }
  }
}

/** Delta debugging over a list: tries removing everything, then smaller and smaller chunks. */
function* removeChunks<T>(list: readonly T[], buildSpec: (rest: T[]) => CompleteSpec): CandidateGenerator {
  let rest = [...list];
  if (rest.length === 0 || (yield buildSpec([]))) return;
  for (let chunkSize = Math.ceil(rest.length / 2); ; chunkSize = Math.ceil(chunkSize / 2)) {
    // Start at the end: the last elements are the least likely to have caused the failure.
    for (let to = rest.length; to > 0; to -= chunkSize) {
      const without = [...rest.slice(0, Math.max(0, to - chunkSize)), ...rest.slice(to)];
      if (without.length > 0 && without.length < rest.length && (yield buildSpec(without))) rest = without;
    }
    if (chunkSize === 1) return;
  }
}

/** Replaces a spec's schedule, and drops the kinds of faults that the new schedule does not use. */
function withSchedule(spec: CompleteSpec, schedule: readonly ScheduledFault[]): CompleteSpec {
  const faults = spec.faults.filter((name) => schedule.some(({ kind }) => kind === name));
  return { ...spec, faults, schedule: [...schedule] };
}

/** The spec with fewer nodes. Removed nodes are also dropped from the faults' parameters. */
function withNodes(spec: CompleteSpec, nodes: number, spares: number): CompleteSpec {
  const remainingNodes = nodesOf(spec).slice(0, nodes + spares);
  const schedule = spec.schedule.map((fault) => {
    const parameters = fault.asked as { readonly order?: readonly string[]; readonly size?: number } | null;
    if (parameters === null || !Array.isArray(parameters.order)) return fault;
    const order = parameters.order.filter((node: string) => remainingNodes.includes(node));
    const size = typeof parameters.size === 'number' ? { size: Math.min(parameters.size, order.length) } : {};
    return { ...fault, asked: { ...parameters, order, ...size } as ScheduledFault['asked'] };
  });
  return { ...spec, nodes, spares, schedule };
}

function isSameJson(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
