/**
 * Fits a regression's scenario to today's program. Faults that were timed for one election timeout miss their moments
 * under another, and any change to the code shifts the events of a seed.
 */

import { MS } from '../../history/time-units.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { defaultRecoveryMs } from '../../trial/spec/timing.ts';
import { traitsOf } from '../../world/traits.ts';
import { planProgramHunt } from '../hunt/programs/plan.ts';
import type { Runner } from '../runner.ts';
import type { SeriesOptions } from '../series.ts';
import type { CorpusEntry } from './corpus.ts';
import { atPace, stretched } from './scaled-spec.ts';

type Paced = Pick<CorpusEntry, 'spec' | 'failoverMs'>;

const FACTOR_MAX = 20;
/** A hunt's chase looks at the nodes this often in one election timeout. */
const LOOKS_PER_ELECTION = 400;
/** A probe sees only one election, and no other timer at all. So tries take these multiples of the times in turn. */
const STRETCHES = [1, 1, 1.5, 1, 0.75, 2];

const isProbed = (spec: CompleteSpec): boolean => traitsOf(spec).repeats && systemOf(spec).runsPrograms === true;

/** The time that the system needs to replace a leader: probed for simulated programs, and otherwise as it states. */
export async function failoverMsOf(spec: CompleteSpec, runner: Runner, { tally, signal }: SeriesOptions) {
  if (!isProbed(spec)) return systemOf(spec).failoverMs || undefined;
  const { system, options, workload, model, expect, check, nodes, definitions, startMs, recoveryMs } = spec;
  const hunted = { system, options, workload, model, expect, check, nodes, definitions, faults: [] };
  const { plan } = await planProgramHunt(hunted, runner, { tally, startMs, recoveryMs, ...(signal && { signal }) });
  return plan.electionMs ?? undefined;
}

/** The failover time that the entry was made for. If it states none, the chase that a hunt drew for it tells. */
export function formerFailoverMs({ spec, failoverMs }: Paced): number | undefined {
  if (failoverMs !== undefined || !isProbed(spec) || spec.simulation === null) return failoverMs;
  const { lookNs } = Object(spec.schedule.find(({ kind }) => kind === 'chase')?.asked);
  return typeof lookNs === 'number' ? Math.round((lookNs * LOOKS_PER_ELECTION) / MS) : undefined;
}

/** Returns the entry's own spec if there is nothing to fit. */
export function fittedSpec(entry: Paced, failoverMs = systemOf(entry.spec).failoverMs): CompleteSpec {
  const { spec } = entry;
  const formerMs = formerFailoverMs(entry);
  if (!formerMs || !failoverMs || formerMs === failoverMs) return spec;
  const factor = Math.max(1 / FACTOR_MAX, Math.min(FACTOR_MAX, failoverMs / formerMs));
  if (isProbed(spec)) return atPace(spec, factor);
  // Nodes start and answer no faster for a shorter timeout, so shorter faults might have no effect.
  if (factor < 1) return spec;
  return { ...stretched(spec, factor), recoveryMs: Math.max(spec.recoveryMs, defaultRecoveryMs(systemOf(spec))) };
}

/** The n-th simulated scenario near a spec. Other events may need the operations that shrinking removed. */
export function neighbourOf(spec: CompleteSpec, n: number): CompleteSpec {
  return { ...stretched(spec, STRETCHES[n % STRETCHES.length] ?? 1), seed: spec.seed + n, operations: null };
}
