/**
 * Chooses the workloads of the matrices that name none, as a hunt does. The methods of a user's client are known only
 * once it has connected, so this starts each such system before the nightly run is planned.
 */

import { InputError } from '../../trial/input-error.ts';
import type { Config, DiscoveredWorkloads } from '../../trial/project/config.ts';
import { listDefaultWorkloads } from '../../trial/project/default-trials.ts';
import { printNotes } from '../../trial/project/notes.ts';
import { resolveEntry, specFieldsOf, type TestTarget } from '../../trial/project/project.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { isSimulated } from '../../world/name.ts';
import { hashOf } from '../hash.ts';
import type { Hunt } from '../hunt/hunt.ts';
import { planHunt } from '../hunt/planning/plan.ts';
import type { Runner } from '../runner.ts';
import { Tally } from '../tally.ts';

export interface WorkloadDiscovery extends DiscoveredWorkloads {
  readonly hunt: Hunt;
  /** The trials that it took. A failure among them counts for the nightly run. */
  readonly tally: Tally;
}

interface DiscoveryOptions {
  readonly runner: Runner;
  readonly signal: AbortSignal;
  /** The date that simulated servers see. */
  readonly date: string;
}

/** A hash, because an option may hold a secret. */
const hashSettings = ({ set, model, expect }: TestTarget): string => hashOf([set, model, expect]);

/** The workloads of a matrix that names none. */
export function listMatrixWorkloads(
  { discoveredWorkloads = [] }: Pick<Config, 'discoveredWorkloads'>,
  target: TestTarget,
): readonly string[] {
  const discovered = discoveredWorkloads.find(
    ({ system, settings }) => system === target.system && settings === hashSettings(target),
  );
  return target.workload === undefined && discovered ? discovered.workloads : listDefaultWorkloads(target);
}

/** A canary has unsafe options, but the same client as the matrices of its system. */
export function chooseCanaryWorkload(
  { discoveredWorkloads = [] }: Pick<Config, 'discoveredWorkloads'>,
  target: TestTarget,
): string | undefined {
  const discovered = discoveredWorkloads.find(({ system }) => system === target.system);
  return target.workload ?? (discovered?.workloads ?? listDefaultWorkloads(target))[0];
}

export async function discoverWorkloads(
  config: Config,
  { runner, signal, date }: DiscoveryOptions,
): Promise<WorkloadDiscovery[]> {
  const discoveries: WorkloadDiscovery[] = [];
  for (const matrix of config.matrices) {
    const { target: tested } = resolveEntry(config, matrix);
    const { system, workload } = tested;
    if (system === undefined || (matrix.workloads ?? workload) !== undefined) continue;
    const { operations, runsPrograms } = namedSystem(tested);
    const settings = hashSettings(tested);
    const isDone = discoveries.some((done) => done.system === system && done.settings === settings);
    if (operations !== undefined || runsPrograms || isDone) continue;
    const { world } = matrix;
    const target = {
      ...specFieldsOf(tested),
      nodes: matrix.nodes?.[0],
      faults: [],
      ...(isSimulated(matrix) && { date }),
    };
    const tally = new Tally();
    try {
      const plan = await planHunt(target, runner, { tally, signal }, world);
      const hunt: Hunt = isSimulated(matrix)
        ? { kind: 'servers', world: 'simulator', target, bugs: [], plan }
        : { kind: 'processes', world: 'processes', target, bugs: [], plan };
      discoveries.push({ system, settings, workloads: plan.workloads, hunt, tally });
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      // Other systems may still be tested, and this one's trials will be refused or broken.
      printNotes([`no workloads could be chosen for the matrix "${matrix.name}": ${error.message}`]);
    }
  }
  return discoveries;
}
