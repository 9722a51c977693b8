/**
 * Fits a regression's scenario to today's program. Faults that were timed for one election timeout miss their moments
 * under another, and any change to the code shifts the events of a seed.
 */

import { MS } from '../../history/time-units.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { defaultRecoveryMs } from '../../trial/spec/timing.ts';
import { traitsOf } from '../../world/traits.ts';
import { PROBES_MS, probeSpec } from '../hunt/programs/plan.ts';
import { atPace, stretched } from '../repro/scaled-spec.ts';
import { varied } from '../repro/varied-spec.ts';
import type { Runner } from '../runner.ts';
import type { SeriesOptions } from '../series.ts';

/** A scenario, and the failover time that it was made for. */
interface Paced {
  readonly spec: CompleteSpec;
  readonly failoverMs?: number | undefined;
}

interface Tried {
  readonly tries?: number | undefined;
  readonly nearbyTries?: number | undefined;
}

/** How many seeds to try, starting with the spec's own. */
export const NEARBY_SEEDS = 30;
/** A seed of servers takes seconds, so the failure's rate decides how many run. But there are never fewer than this. */
export const SERVER_SEEDS_MIN = 5;
/** Enough to show a failure rate of 5 % in 99 of 100 checks. */
const PROGRAM_SEEDS = 100;
const FACTOR_MAX = 20;
/** A hunt's chase looks at the nodes this often in one election timeout. */
const LOOKS_PER_ELECTION = 400;
/** Election timeouts are random, often up to twice their minimum, so one probe says little. */
const PROBES = 8;
const ELECTIONS_PER_PROBE = 8;
/** A smaller change of their mean may be chance. */
const NOISE = 0.1;
/**
 * Tries take these multiples of the times in turn, because no probe sees the program's other timers. Most are longer:
 * shrinking leaves just enough time for the events of one seed.
 */
const STRETCHES = [1.75, 1, 1.5, 1.25, 2, 0.75];

/** On processes no timer can be probed, and a shorter fault might have no effect. */
export const STRETCHES_ON_PROCESSES = [1.5, 2];

export const isProbed = (spec: CompleteSpec): boolean =>
  traitsOf(spec).isDeterministic && systemOf(spec).runsPrograms === true;

/** The fewest tries of a simulated entry. A program's failure rate may drop with any build, even of the same source. */
export const usualSeeds = (spec: CompleteSpec): number => (isProbed(spec) ? PROGRAM_SEEDS : NEARBY_SEEDS);

/** The time that the system needs to replace a leader: probed for simulated programs, and otherwise as it states. */
export async function failoverMsOf(spec: CompleteSpec, runner: Runner, { tally, signal }: SeriesOptions) {
  if (!isProbed(spec)) return systemOf(spec).failoverMs || undefined;
  const { system, options, workload, model, expect, holdMs, check, nodes, definitions, startMs, recoveryMs } = spec;
  const tested = { system, options, workload, model, expect, holdMs, check, nodes, definitions, startMs, recoveryMs };
  const probe = async (seed: number, timeMs: number) => {
    const seeded = { ...tested, seed, world: spec.world, environment: spec.environment };
    const trial = await runner.run(probeSpec(seeded, timeMs), { purpose: 'probe', tally, signal, withCourse: true });
    return { ok: trial?.ok, elections: trial?.course?.elections };
  };
  for (const timeMs of PROBES_MS) {
    const { ok, elections } = await probe(0, timeMs);
    // The nodes serve, and are not known to be a Raft.
    if (elections === undefined && ok !== 0) break;
    if (!elections?.timeoutNs) continue;
    const timeouts = [elections.timeoutNs];
    const enoughMs = Math.max(Math.min(...PROBES_MS), Math.ceil((ELECTIONS_PER_PROBE * elections.timeoutNs) / MS));
    for (let seed = 1; seed < PROBES; seed++) {
      const timeoutNs = (await probe(seed, enoughMs)).elections?.timeoutNs;
      if (timeoutNs) timeouts.push(timeoutNs);
    }
    return Math.ceil(timeouts.reduce((sum, ns) => sum + ns) / timeouts.length / MS);
  }
  return undefined;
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
  if (!formerMs || !failoverMs || Math.abs(failoverMs / formerMs - 1) < NOISE) return spec;
  const factor = Math.max(1 / FACTOR_MAX, Math.min(FACTOR_MAX, failoverMs / formerMs));
  if (isProbed(spec)) return atPace(spec, factor);
  // Nodes start and answer no faster for a shorter timeout, so shorter faults might have no effect.
  if (factor < 1) return spec;
  return { ...stretched(spec, factor), recoveryMs: Math.max(spec.recoveryMs, defaultRecoveryMs(systemOf(spec))) };
}

/** The n-th simulated scenario near a spec. Other events may need the operations that shrinking removed. */
export function neighbourOf(spec: CompleteSpec, n: number): CompleteSpec {
  return { ...varied(stretched(spec, STRETCHES[n % STRETCHES.length] ?? 1), n), operations: null };
}

/**
 * The n-th try of an entry on processes. Those near the scenario hit the same nodes, with other operations and times.
 */
export function tryOnProcesses(spec: CompleteSpec, { tries = 1, nearbyTries = 0 }: Tried, n: number): CompleteSpec {
  const nearby = n - Math.max(1, tries - nearbyTries);
  if (nearby < 0) return spec;
  const factor = STRETCHES_ON_PROCESSES[nearby % STRETCHES_ON_PROCESSES.length] ?? 1;
  return { ...stretched(spec, factor), seed: spec.seed + nearby + 1 };
}
