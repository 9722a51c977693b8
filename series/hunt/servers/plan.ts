/** Finds out whether servers can be hunted in the simulator, and with which workloads and faults. */

import { namedSystem } from '../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import type { Runner } from '../../runner.ts';
import type { Hunted } from '../hunted.ts';
import { type ProcessPlan, planHunt } from '../processes/plan.ts';
import { Probe, type ProbeOptions, Refusal } from '../programs/probe.ts';

/** The start and the preflight show most, and each finding is run again anyway. */
const BRIEF = { seed: 0, world: 'simulator', faults: [], timeMs: 300, clients: 6 } as const;
/** The probe's own limit for a start on processes suits only small programs. */
const REAL_START_MS = 30_000;

/** `refusal` says why the simulator does not suit the servers, and is null if it does. Throws InputError. */
export async function planServerHunt(
  hunted: Hunted,
  runner: Runner,
  options: ProbeOptions,
): Promise<{ readonly plan: ProcessPlan; readonly refusal: string | null }> {
  const plan = await planHunt(hunted, runner, options, 'simulator');
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const spec = parseSpec({ ...hunted, ...BRIEF, workload: workloads[0], nodes: sizes[0], startMs, recoveryMs });
  const probe = new Probe(runner, options);
  try {
    const trial = await probe.requireRepeating(spec);
    // Servers that have passed the preflight serve, although followers may refuse most requests.
    if (trial?.outcome === 'broken')
      await probe.requireService({ ...spec, startMs: startMs ?? namedSystem(hunted).startMs ?? REAL_START_MS }, trial);
    probe.finish(false);
    return { plan, refusal: null };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    probe.finish(true);
    return { plan, refusal: error.message };
  }
}
