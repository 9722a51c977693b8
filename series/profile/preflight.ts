/**
 * The simulator gives hosted nodes and Maelstrom's programs faults from their first event on. So their preflight is a
 * fault-free trial of its own, and the other trials start from what it has found.
 */

import { reasonsOf } from '../../history/reasons/reason.ts';
import { type ComparedRun, compareAfterWarmUp, toComparedRun } from '../../trial/determinism.ts';
import type { SeparatePreflight } from '../../trial/phases/preflight.ts';
import { shapesOf } from '../../trial/shapes/shapes.ts';
import { type SimulatedTrial, type SimulateOptions, simulateTrial } from '../../trial/simulate.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { selectTestedFields } from '../../trial/spec/tested.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import type { TraceEvent } from '../../world/simulator/trace.ts';

/** The fields of the preflight that this trial needs. Null if it has its own, or the built-in cluster needs none. */
export function selectPreflightFields(spec: CompleteSpec) {
  if (spec.onlyPreflight || trialTraits(spec).startsFaultFree || systemOf(spec).selfTest !== undefined) return null;
  const { environment, startMs, recoveryMs, systemRecoveryMs, deletes, shapes, valueBytes } = spec;
  const faultFree = { seed: 0, world: 'simulator', faults: [], check: { invariants: false }, onlyPreflight: true };
  const data = shapesOf(spec) && { shapes, valueBytes };
  return {
    ...selectTestedFields(spec),
    environment,
    startMs,
    recoveryMs,
    systemRecoveryMs,
    deletes,
    ...data,
    ...faultFree,
  };
}

/** For a single trial in this thread. A runner shares one preflight among its trials (profiles.ts). */
export async function findPreflight(spec: CompleteSpec): Promise<SeparatePreflight | undefined> {
  const fields = selectPreflightFields(spec);
  return fields === null ? undefined : (await simulatePreflight(parseSpec(fields))).found;
}

/** Ordinary programs run twice or more, to see that they are deterministic. `run` is the first that failed, or the last. */
export async function simulatePreflight(spec: CompleteSpec, options: SimulateOptions = {}) {
  const runs: ComparedRun[] = [];
  const runOnce = async (): Promise<SimulatedTrial> => {
    const trace: TraceEvent[] = [];
    const listsFiles = options.listsFiles || runs.length > 1;
    const run = await simulateTrial(spec, { ...options, trace: (event) => trace.push(event), listsFiles });
    runs.push({ ...toComparedRun(run), trace });
    return run;
  };
  let run = await runOnce();
  let wanted = 0;
  const runTwice = async (): Promise<ComparedRun[]> => {
    for (wanted += 2; runs.length < wanted && !hasFailed(run);) run = await runOnce();
    return runs.slice(-2);
  };
  const { runsPrograms } = systemOf(spec);
  const { nondeterminism = null } = runsPrograms ? await compareAfterWarmUp(spec, runTwice) : {};
  const { verdict, drive } = run;
  const unfit = reasonsOf(verdict).find(({ code }) => code === 'program-unfit' || code === 'program-ran-away');
  // A wrong answer stands. A crash in a later run alone may come from what the first has left behind.
  const hasWrongAnswer = verdict.anomalies.some(({ violation }) => violation !== 'crash');
  const refusal = (runsPrograms && verdict.outcome === 'broken' && unfit) || (hasWrongAnswer ? null : nondeterminism);
  const { servingNodeCounts, clientMismatch, unservedChange, refusedLengths } = drive ?? {};
  const servingNodes = servingNodeCounts && [...servingNodeCounts];
  const found = { servingNodes, clientMismatch, unservedChange, refusedLengths, ...(refusal && { refusal }) };
  return { run, found: found satisfies SeparatePreflight, reruns: runs.length - 1 };
}

const hasFailed = ({ verdict }: SimulatedTrial): boolean => ['violation', 'broken'].includes(verdict.outcome);
