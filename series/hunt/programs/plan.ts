/** Finds out whether ordinary programs can be hunted in the simulator, and at what pace. */

import { z } from 'zod';
import { MS } from '../../../history/time-units.ts';
import { listPossibleFaults } from '../../../trial/spec/possible-faults.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import type { Runner } from '../../runner.ts';
import type { Hunted } from '../hunted.ts';
import { ONLY_BY_NAME, planHunt, planSchema } from '../processes/plan.ts';
import { Probe, type ProbeOptions, Refusal } from './probe.ts';

export const programPlanSchema = planSchema.omit({ workloads: true, timeMs: true }).extend({
  workload: z.string().max(1000),
  /** The nodes' election timeout; null if they are not known to be a Raft. */
  electionMs: z.number().int().min(1).nullable(),
});

/** The probe is simulated, too, so the plan is the same whenever the hunt is repeated. */
export type ProgramPlan = z.output<typeof programPlanSchema>;

export interface Probed {
  readonly plan: ProgramPlan;
  /** Why the simulator does not suit these programs; null if it does. */
  readonly refusal: string | null;
}

/** A short trial is enough for most. Maelstrom's own Raft waits 2 to 4 s for its leader. */
export const PROBES_MS = [1500, 15_000];
const PROBE_OPERATIONS = 30;
const MORE_ELECTIONS = 4;

/** Throws InputError. */
export async function planProgramHunt(hunted: Hunted, runner: Runner, options: ProbeOptions): Promise<Probed> {
  const { startMs, recoveryMs } = options;
  const usual = await planHunt({ ...hunted, faults: undefined }, runner, options);
  const [workload = 'register'] = usual.workloads;
  const tested = {
    ...hunted,
    workload,
    startMs,
    recoveryMs,
    seed: 0,
    world: 'simulator',
    nodes: usual.sizes[0] ?? 3,
  } as const;
  const possible = listPossibleFaults(tested);
  const faults = [...(hunted.faults ?? usual.faults)];
  const unnamed =
    hunted.faults === undefined ? possible.filter((name) => !faults.includes(name) && name !== 'chase') : [];
  const leftOut = Object.fromEntries(unnamed.map((name) => [name, ONLY_BY_NAME]));
  const sizes = usual.sizes.length > 1 ? [3, 4, 5] : usual.sizes;
  const plan = {
    workload,
    sizes,
    faults,
    startMs,
    recoveryMs,
    electionMs: null,
    leftOut,
  };
  const impossible = faults.find((name) => !possible.includes(name));
  if (impossible !== undefined) return { plan, refusal: `the fault "${impossible}" needs real processes` };

  const probe = new Probe(runner, options);
  try {
    const electionMs = await examine(tested, probe);
    probe.finish(false);
    return { plan: { ...plan, electionMs }, refusal: null };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    probe.finish(true);
    return { plan, refusal: error.message };
  }
}

/** Resolves to the nodes' election timeout, if they show one. Throws Refusal. */
async function examine(tested: Hunted & { readonly nodes: number }, probe: Probe): Promise<number | null> {
  for (const timeMs of PROBES_MS) {
    const spec = probeSpec(tested, timeMs);
    const trial = await probe.requireRepeating(spec);
    if (trial === null) break;
    const { elections } = trial.course ?? {};
    const mayElectLater = elections === undefined ? trial.ok === 0 : !elections.timeoutNs;
    if (mayElectLater && trial.outcome !== 'broken' && timeMs !== PROBES_MS.at(-1)) continue;
    await probe.requireService(spec, trial);
    return elections?.timeoutNs ? Math.ceil((await shortestTimeoutNs(tested, probe, elections.timeoutNs)) / MS) : null;
  }
  return null;
}

/** Pauses the leader for the second half, so that its followers show how long they wait for it. */
export function probeSpec(tested: Hunted & { readonly nodes: number }, timeMs: number) {
  return withPausedLeaders(tested, timeMs, [(timeMs * MS) / 2], (timeMs * MS) / 2);
}

/** Nodes draw their timeouts, so one election may show twice the shortest, and all seeds would be twice as long. */
async function shortestTimeoutNs(tested: Hunted, probe: Probe, firstNs: number): Promise<number> {
  const times = Array.from({ length: MORE_ELECTIONS }, (_, at) => 3 * (at + 1) * firstNs);
  const timeMs = Math.ceil((3 * (MORE_ELECTIONS + 1) * firstNs) / MS);
  const trial = await probe.runLikeSeed(withPausedLeaders(tested, timeMs, times, 2 * firstNs));
  const seenNs = trial?.course?.elections?.timeoutNs ?? firstNs;
  // A much shorter one comes from a timer that ran out during a pause.
  return seenNs < firstNs / 2 ? firstNs : Math.min(firstNs, seenNs);
}

function withPausedLeaders(tested: Hunted, timeMs: number, times: readonly number[], durationNs: number) {
  const calm = parseSpec({
    ...tested,
    timeMs,
    faults: [],
    ratePerSecond: Math.ceil((1000 * PROBE_OPERATIONS) / timeMs),
  });
  const asked = { target: 'leader', order: nodesOf(calm) };
  const schedule = times.map((at) => ({ kind: 'pause', at, durationNs, asked }));
  return parseSpec({ ...calm, faults: ['pause'], schedule });
}
