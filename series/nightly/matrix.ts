/**
 * Expands a matrix into its combinations. What the configuration says is obeyed or refused; what it leaves open suits
 * the system.
 */

import { InputError } from '../../trial/input-error.ts';
import type { Matrix } from '../../trial/project/config.ts';
import { listDefaultFaultSets, listDefaultWorkloads } from '../../trial/project/default-trials.ts';
import { printNotes } from '../../trial/project/notes.ts';
import { resolveEntry, specFieldsOf, type TestTarget, withoutUndefined } from '../../trial/project/project.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { fileStem } from '../../trial/spec/file-name.ts';
import type { CompleteSpec, SpecInput } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { longestTrialMs, serviceWaitsMs, trialTimeLimitMs } from '../../trial/spec/time-limit.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { traitsOf } from '../../world/traits.ts';

/** Overhead of a trial on processes: startup, healing, final reads, judging and the report. */
const PROCESSES_EXTRA_MS = 7000;
const SIMULATED_ESTIMATE_MS = 4000;
/** What simulated servers add: for each node's start, each operation, and each millisecond of their own time. */
const SERVERS = { startMs: 500, operationMs: 8, share: 0.25, fullRate: 2000 };

/** One combination: a trial's spec without the seed. */
export interface Cell {
  readonly id: string;
  readonly matrix: Matrix;
  readonly spec: Omit<SpecInput, 'seed'>;
  readonly estimateMs: number;
}

/** Throws InputError for a combination that the system cannot run. */
export function cellsOf(project: TestTarget, matrix: Matrix, bugs: readonly string[]): Cell[] {
  const where = `the matrix "${matrix.name}"`;
  const cells: Cell[] = [];
  for (const workload of matrix.workloads ?? listDefaultWorkloads(resolveEntry(project, matrix).target)) {
    const { target, notes } = resolveEntry(project, { ...matrix, workload }, where);
    printNotes(notes);
    const common = {
      ...specFieldsOf(target),
      ...withoutUndefined({ ratePerSecond: matrix.rate, timeMs: matrix.time, operationTimeoutMs: matrix.opTimeout }),
      world: matrix.world,
      clients: matrix.clients,
      bugs: [...bugs],
    };
    const usual = configuredSpec(where, { ...common, seed: 0, faults: [] });
    if (matrix.reads.includes('lease') && systemOf(usual).promises?.driftMaxPpm === undefined)
      throw new InputError(
        `${where}: the system "${usual.system}" has no lease reads; its own options belong in "set"`,
      );
    for (const nodes of matrix.nodes ?? [usual.nodes])
      for (const faults of matrix.faults ?? listDefaultFaultSets({ ...usual, nodes }))
        for (const reads of matrix.reads) {
          const spec = { ...common, faults, nodes, reads };
          const id = `${matrix.name}/${fileStem(workload)}/${faults.join('+') || 'none'}/${nodes}n${reads === 'lease' ? '/lease' : ''}`;
          cells.push({ id, matrix, spec, estimateMs: estimateOf(configuredSpec(where, { ...spec, seed: 0 })) });
        }
  }
  return cells;
}

/** Like `parseSpec`, but an error says which part of the configuration is wrong. */
export function configuredSpec(where: string, input: SpecInput): CompleteSpec {
  try {
    return parseSpec(input);
  } catch (error) {
    throw error instanceof InputError ? new InputError(`${where}: ${error.message}`) : error;
  }
}

/** A guess for a system that states no failover time. */
const SERVES_AGAIN_MS = 1000;

/** The time to plan for a trial. A slow store also needs a failover to start, and one to recover. */
export function estimateOf(spec: CompleteSpec): number {
  const { failoverMs, runsPrograms } = systemOf(spec);
  if (trialTraits(spec).simulatesServers) {
    const virtualMs = spec.timeMs + serviceWaitsMs(spec, failoverMs || SERVES_AGAIN_MS);
    const share = SERVERS.share + ((spec.ratePerSecond || SERVERS.fullRate) * SERVERS.operationMs) / 1000;
    return SIMULATED_ESTIMATE_MS + spec.nodes * SERVERS.startMs + Math.ceil(share * virtualMs);
  }
  // At a matrix's rate, simulated programs are not much quicker than real ones.
  if (!traitsOf(spec).hasRealTime) return SIMULATED_ESTIMATE_MS + (runsPrograms ? spec.timeMs : 0);
  const overtimeMs = spec.schedule.some(({ until }) => until !== undefined) ? (spec.overtimeMs ?? 0) : 0;
  const waitsMs = Math.min(overtimeMs, failoverMs ?? overtimeMs) + serviceWaitsMs(spec, failoverMs || SERVES_AGAIN_MS);
  return spec.timeMs + waitsMs + 2 * (failoverMs ?? 0) + PROCESSES_EXTRA_MS;
}

/** The real time that a slow but working trial may take. Simulated servers can be slower than their own clock. */
export const longestRealMs = (spec: CompleteSpec): number =>
  trialTraits(spec).simulatesServers ? trialTimeLimitMs(spec) : longestTrialMs(spec);
