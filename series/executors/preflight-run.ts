/** Simulates a trial that is only a preflight (../profile/preflight.ts), and collects what it has found. */

import { reasonsOf } from '../../history/reasons/reason.ts';
import { type ComparedRun, compareAfterWarmUp, toComparedRun } from '../../trial/determinism.ts';
import type { SeparatePreflight } from '../../trial/phases/preflight.ts';
import { type SimulatedTrial, type SimulateOptions, simulateTrial } from '../../trial/simulate.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import type { TraceEvent } from '../../world/simulator/trace.ts';
import { selectPreflightFields } from '../profile/preflight.ts';

/** For a single trial in this thread. A runner shares one preflight among its trials (../profile/). */
export async function findPreflight(spec: CompleteSpec): Promise<SeparatePreflight | undefined> {
  const fields = selectPreflightFields(spec);
  return fields === null ? undefined : (await simulatePreflight(parseSpec(fields))).found;
}

/** Ordinary programs run twice or more, to see that they are deterministic. A run that fails is the last. */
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
