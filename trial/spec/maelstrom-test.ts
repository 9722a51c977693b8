/** Translates the options of `maelstrom test` to a spec. */

import { MS } from '../../history/time-units.ts';
import type { Fault } from '../../nemesis/fault.ts';
import { blocksLinks } from '../../nemesis/lookup.ts';
import { BUILT_IN_FAULTS } from '../../nemesis/registry.ts';
import { drawParams, planFault } from '../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { between, draws, pick } from '../../runtime/draw.ts';
import { InputError } from '../input-error.ts';
import type { Definitions } from './definitions.ts';
import { parseExpectations } from './expect.ts';
import type { CompleteSpec } from './schema.ts';
import { nodeNames, nodesOf, parseSpec } from './spec.ts';

export const MAELSTROM_WORKLOADS = [
  'broadcast',
  'echo',
  'g-counter',
  'g-set',
  'kafka',
  'lin-kv',
  'pn-counter',
  'txn-list-append',
  'txn-rw-register',
  'unique-ids',
];

export interface MaelstromTest {
  readonly workload: string;
  readonly nodeCount?: number;
  readonly nodes?: readonly string[];
  /** A number of clients, or a multiple of the nodes, such as "2n". */
  readonly concurrency: string;
  readonly rate: number;
  readonly timeLimit: number;
  readonly latency: number;
  readonly latencyDist: string;
  readonly topology: string;
  readonly nemesis?: readonly string[];
  readonly nemesisInterval: number;
  readonly availability?: string;
  readonly consistencyModels: string;
  readonly keyCount?: number;
  readonly maxTxnLength: number;
  readonly maxWritesPerKey: number;
  readonly world?: string;
  readonly logStderr?: boolean;
  readonly logNetSend?: boolean;
  readonly logNetRecv?: boolean;
}

const FLAG_BY_FIELD: { readonly [field: string]: string } = {
  nodes: '--node-count',
  clients: '--concurrency',
  ratePerSecond: '--rate',
  timeMs: '--time-limit',
  faults: '--nemesis',
  keys: '--key-count',
  operationsPerKey: '--max-writes-per-key',
  seed: '--seed',
};
const TIMEOUT_MS = 5000;
const INTERVAL_MIN_MS = 100;
/** The indexes of the independent draws for one occurrence of a fault. */
const DRAW = { pauseBefore: 0, duration: 1, shape: 2 };

/** `node` names one of the programs in `definitions`. Throws InputError. */
export function buildMaelstromSpec(
  test: MaelstromTest,
  node: string,
  seed: number,
  definitions: Definitions,
): CompleteSpec {
  const { workload, latency, concurrency } = test;
  const { nodes, first } = parseNodeFlags(test);
  if (!/^\d+n?$/.test(concurrency))
    throw new InputError(`--concurrency: "${concurrency}" is neither a number nor a multiple of the nodes, such as 2n`);
  // Called only because it throws for an unknown name.
  parseExpectations(test.consistencyModels);
  const isTransactional = workload.startsWith('txn-');
  const options = {
    node,
    'first-node': first,
    'allow-gaps': true,
    availability: test.availability,
    ...(latency > 0 && { latency, 'latency-dist': test.latencyDist }),
    ...(workload === 'broadcast' && { topology: test.topology }),
    ...(['broadcast', 'g-set', 'g-counter', 'pn-counter'].includes(workload) && { 'read-percent': 50 }),
    ...(isTransactional && { 'max-txn-length': test.maxTxnLength }),
    'log-stderr': test.logStderr,
    'log-net-send': test.logNetSend,
    'log-net-recv': test.logNetRecv,
  };
  const input = {
    seed,
    system: 'maelstrom',
    world: test.world,
    definitions,
    options: Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)),
    workload,
    nodes,
    clients: Number.parseInt(concurrency, 10) * (concurrency.endsWith('n') ? nodes : 1),
    ratePerSecond: test.rate,
    ...(test.rate === 0 && { idle: true }),
    timeMs: Math.round(test.timeLimit * 1000),
    operationTimeoutMs: workload === 'lin-kv' ? Math.max(1000, 10 * latency) : TIMEOUT_MS,
    keys: test.keyCount,
    // Half of the operations on a key write.
    ...((isTransactional || workload === 'kafka') && { operationsPerKey: 2 * test.maxWritesPerKey }),
    ...(isTransactional && { expect: test.consistencyModels }),
    faults: [...new Set(test.nemesis)].filter((name) => nodes > 1 || !blocksLinks(name)),
    // As in Maelstrom, some clients of lin-kv only read.
    ...(workload === 'lin-kv' && { readers: true }),
    schedule: [],
  };
  const spec = parseSpec(input, (field) => FLAG_BY_FIELD[field] ?? field);
  const intervalMs = Math.round(test.nemesisInterval * 1000);
  if (intervalMs < INTERVAL_MIN_MS)
    throw new InputError(`--nemesis-interval must be at least ${INTERVAL_MIN_MS / 1000}`);
  const schedule = spec.faults.flatMap((name) =>
    drawAlternatingSchedule(BUILT_IN_FAULTS.get(name) as Fault, spec, intervalMs),
  );
  return parseSpec({ ...spec, schedule: schedule.sort((a, b) => a.at - b.at) });
}

function parseNodeFlags({ nodeCount, nodes: names = nodeNames(5) }: MaelstromTest): { nodes: number; first: number } {
  if (nodeCount !== undefined) return { nodes: nodeCount, first: 0 };
  const first = names.includes('n0') ? 0 : 1;
  if (nodeNames(names.length, first).some((name) => !names.includes(name)))
    throw new InputError('--nodes: the names must count up from n0 or n1, as in n1,n2,n3');
  return { nodes: names.length, first };
}

/**
 * The fault begins and ends in turn, about once an interval. It first begins early, so that a short test has one too.
 */
function drawAlternatingSchedule(fault: Fault, spec: CompleteSpec, intervalMs: number): ScheduledFault[] {
  const { seed, timeMs } = spec;
  const nodes = nodesOf(spec);
  const parameterDraws = draws(seed, `nemesis.${fault.name}`);
  const timingDraws = draws(seed, `nemesis.${fault.name}.time`);
  const drawWaitMs = (occurrence: number, drawIndex: number): number =>
    Math.ceil(intervalMs / 2) + between(timingDraws(occurrence, drawIndex), 0, intervalMs);
  const schedule: ScheduledFault[] = [];
  for (let at = Math.min(drawWaitMs(0, DRAW.pauseBefore), Math.floor(timeMs / 4)); at < timeMs;) {
    const occurrence = schedule.length;
    const durationMs = Math.min(drawWaitMs(occurrence, DRAW.duration), timeMs - at);
    // Maelstrom's partitions cut both directions.
    const shape = pick(timingDraws(occurrence, DRAW.shape), ['one', 'halves', nodes.length > 3 ? 'ring' : 'minority']);
    const faultParameters = {
      ...drawParams(fault, parameterDraws, occurrence, nodes),
      ...(blocksLinks(fault) && { shape }),
    };
    schedule.push(planFault(fault.name, at * MS, durationMs * MS, faultParameters));
    at += durationMs + drawWaitMs(occurrence + 1, DRAW.pauseBefore);
  }
  return schedule;
}
