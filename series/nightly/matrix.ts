/**
 * Expands a test matrix of the nightly configuration into cells, one for each combination of workload, cluster size,
 * faults and read mode, and estimates how long a trial takes. Omitted settings get the system's defaults. A setting
 * that the system cannot run is an error, and is never skipped silently.
 */

import { InputError } from '../../trial/input-error.ts';
import type { Config, Matrix } from '../../trial/project/config.ts';
import { listDefaultFaultSets } from '../../trial/project/default-trials.ts';
import { printNotes } from '../../trial/project/notes.ts';
import { resolveEntry, specFieldsOf, type TestTarget, withoutUndefined } from '../../trial/project/project.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { fileStem } from '../../trial/spec/file-name.ts';
import type { CompleteSpec, SpecInput } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { longestTrialMs, serviceWaitsMs, trialTimeLimitMs } from '../../trial/spec/time-limit.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { isSimulated } from '../../world/name.ts';
import { listMatrixWorkloads } from './discover-workloads.ts';

/** Overhead of a trial on processes: startup, healing, final reads, judging and the report. */
const PROCESSES_EXTRA_MS = 7000;
const SIMULATED_ESTIMATE_MS = 4000;
/**
 * The real time that simulated servers cost: per node start, per operation, and as a share of virtual time. `fullRate`
 * is the rate assumed for unthrottled clients.
 */
const SERVER_COSTS = { startMs: 500, operationMs: 8, share: 0.25, fullRate: 2000 };

/** One combination: a trial's spec without the seed. */
export interface MatrixCell {
  readonly id: string;
  readonly matrix: Matrix;
  readonly spec: Omit<SpecInput, 'seed'>;
  readonly estimateMs: number;
}

/** Sorts by name and then by content, so that the order in the configuration changes nothing. */
export function sortMatrices(matrices: readonly Matrix[]): Matrix[] {
  const keyOf = (matrix: Matrix): string => JSON.stringify([matrix.name, matrix]);
  return matrices.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

/** Throws InputError for a combination that the system cannot run. */
export function expandMatrix(
  project: TestTarget & Pick<Config, 'discoveredWorkloads'>,
  matrix: Matrix,
  bugs: readonly string[],
): MatrixCell[] {
  const where = `the matrix "${matrix.name}"`;
  const cells: MatrixCell[] = [];
  for (const workload of matrix.workloads ?? listMatrixWorkloads(project, resolveEntry(project, matrix).target)) {
    const { target, notes } = resolveEntry(project, { ...matrix, workload }, where);
    printNotes(notes);
    const common = {
      ...specFieldsOf(target),
      ...withoutUndefined({ ratePerSecond: matrix.rate, timeMs: matrix.time, operationTimeoutMs: matrix.opTimeout }),
      world: matrix.world,
      clients: matrix.clients,
      bugs: [...bugs],
    };
    const baseSpec = parseConfiguredSpec(where, { ...common, seed: 0, faults: [] });
    if (matrix.reads.includes('lease') && systemOf(baseSpec).guarantees?.driftMaxPpm === undefined)
      throw new InputError(
        `${where}: the system "${baseSpec.system}" has no lease reads; its own options belong in "set"`,
      );
    for (const nodes of matrix.nodes ?? [baseSpec.nodes])
      for (const faults of matrix.faults ?? listDefaultFaultSets({ ...baseSpec, nodes }))
        for (const reads of matrix.reads) {
          const spec = { ...common, faults, nodes, reads };
          const id = `${matrix.name}/${fileStem(workload)}/${faults.join('+') || 'none'}/${nodes}n${reads === 'lease' ? '/lease' : ''}`;
          cells.push({
            id,
            matrix,
            spec,
            estimateMs: estimateTrialMs(parseConfiguredSpec(where, { ...spec, seed: 0 })),
          });
        }
  }
  return cells;
}

/** Like `parseSpec`, but an error says which part of the configuration is wrong. */
export function parseConfiguredSpec(where: string, input: SpecInput): CompleteSpec {
  try {
    return parseSpec(input);
  } catch (error) {
    throw error instanceof InputError ? new InputError(`${where}: ${error.message}`) : error;
  }
}

/** A guess for a system that states no failover time. */
const GUESSED_FAILOVER_MS = 1000;

/** The time to plan for a trial. A slow store also needs a failover to start, and one to recover. */
export function estimateTrialMs(spec: CompleteSpec): number {
  const { failoverMs, runsPrograms } = systemOf(spec);
  if (worldKindOf(spec) === 'servers') {
    const virtualMs = spec.timeMs + serviceWaitsMs(spec, failoverMs || GUESSED_FAILOVER_MS);
    const realPerVirtualMs =
      SERVER_COSTS.share + ((spec.ratePerSecond || SERVER_COSTS.fullRate) * SERVER_COSTS.operationMs) / 1000;
    return SIMULATED_ESTIMATE_MS + spec.nodes * SERVER_COSTS.startMs + Math.ceil(realPerVirtualMs * virtualMs);
  }
  // At a matrix's rate, simulated programs are not much quicker than real ones.
  if (isSimulated(spec)) return SIMULATED_ESTIMATE_MS + (runsPrograms ? spec.timeMs : 0);
  // Only a fault that lasts `until` a failover can extend the trial into its overtime.
  const overtimeMs = spec.schedule.some(({ until }) => until !== undefined) ? (spec.overtimeMs ?? 0) : 0;
  const waitsMs =
    Math.min(overtimeMs, failoverMs ?? overtimeMs) + serviceWaitsMs(spec, failoverMs || GUESSED_FAILOVER_MS);
  return spec.timeMs + waitsMs + 2 * (failoverMs ?? 0) + PROCESSES_EXTRA_MS;
}

/** The real time that a slow but working trial may take. Simulated servers can be slower than their own clock. */
export const longestRealMs = (spec: CompleteSpec): number =>
  worldKindOf(spec) === 'servers' ? trialTimeLimitMs(spec) : longestTrialMs(spec);
