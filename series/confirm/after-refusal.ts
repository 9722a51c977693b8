/**
 * Tries a simulated failure on real processes, with its faults, because the simulator had refused a call. Code
 * that recovers from a fault runs in no fault-free trial, so only this comparison can tell its bugs from our gaps.
 *
 * After a suspect call, a crash or outage stands only if processes fail too. A contradiction among answers after such a
 * call, or a crash or outage after one that the node had tolerated at its first start, is withdrawn only if processes
 * are clean and it is not rare in the simulator.
 */

import type { CrossWorldResult } from '../../checker/verdict.ts';
import { namesRefusedCall } from '../../history/reasons/reason.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { joinWithAnd, truncate } from '../../runtime/text.ts';
import { InputError } from '../../trial/input-error.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import { whyInconclusive } from '../evidence.ts';
import type { TrialSummary } from '../summary.ts';
import { buildAuxiliarySpec } from './fault-free-spec.ts';
import { FURTHER_SEEDS, failsInFurtherSeeds, type RunAuxiliaryTrial } from './further-seeds.ts';
import { whyNotOnProcesses } from './udp-limits.ts';

/** A contradiction among answers has no `doubt`, and only a suspect call puts it in question. */
export const followsRefusal = (trial: TrialSummary): boolean =>
  followsSuspectCall(trial) ||
  (trial.doubt !== undefined && (trial.reasons.some(namesRefusedCall) || followsOnlyOptionalCalls(trial)));

/** Processes may not check an invariant at all, so a clean trial there says nothing about it. */
export const followsSuspectCall = ({ oracle, reasons }: TrialSummary): boolean =>
  oracle?.violation !== 'invariant' && reasons.some(({ code }) => code === 'call-refused');

export const followsOnlyOptionalCalls = ({ reasons }: TrialSummary): boolean =>
  reasons.some(({ code }) => code === 'call-probed');

export async function compareWithFaults(
  spec: CompleteSpec,
  failed: TrialSummary,
  run: RunAuxiliaryTrial,
): Promise<CrossWorldResult> {
  const needsConfirmation = followsSuspectCall(failed) && failed.doubt !== undefined;
  const buildUndecided = (why: string): CrossWorldResult => ({
    agree: null,
    withdrawn: needsConfirmation,
    text: `Whether real processes have this failure is not known: ${truncate(why, 200)}.`,
  });
  const obstacle = whyNotOnProcesses(failed);
  if (obstacle !== null) return buildUndecided(obstacle);
  const { leftOut, ...realFaults } = selectRealFaults(spec);
  let realSpec: CompleteSpec;
  try {
    realSpec = buildAuxiliarySpec(spec, { ...realFaults, world: 'processes', operations: null });
  } catch (error) {
    if (error instanceof InputError) return buildUndecided(error.message);
    throw error;
  }
  const isCommon = () => failsInFurtherSeeds(buildAuxiliarySpec(spec, realFaults), failed, run);
  // Every Go or Node program makes optional calls, so there the cheaper condition comes first.
  const isRoutine = followsOnlyOptionalCalls(failed);
  if (isRoutine && !(await isCommon())) return buildUndecided('they were not tried');
  const real = await run(realSpec);
  if (real === null) return buildUndecided('the comparison was stopped');
  if (isSameOracle(real.oracle, failed.oracle))
    return { agree: true, withdrawn: false, text: 'This kind of failure shows on real processes too.' };
  if (real.outcome === 'violation')
    return {
      agree: null,
      withdrawn: false,
      text: `Real processes failed in another way: ${truncate(real.summary, 200)}`,
    };
  if (whyInconclusive(real, {}) !== null)
    return buildUndecided(`a trial there ended as ${real.outcome} (${real.summary})`);

  const except = leftOut.length === 0 ? '' : ` except ${joinWithAnd(leftOut)}`;
  const clean = `Tried once on real processes with its scheduled faults${except}, this kind of failure did not show`;
  if (needsConfirmation) return { agree: false, withdrawn: true, text: `${clean}.` };
  return isRoutine || (await isCommon())
    ? { agree: false, withdrawn: true, text: `${clean}, but ${FURTHER_SEEDS} further simulated seeds all have it.` }
    : { agree: false, withdrawn: false, text: `${clean}. It may need timing that is rare there.` };
}

/** Leaves out the faults that processes cannot have on this machine. */
function selectRealFaults(spec: CompleteSpec) {
  const kinds = [...new Set([...spec.faults, ...spec.schedule.map(({ kind }) => kind)])];
  const possible = listPossibleFaults({ ...spec, world: 'processes' }, kinds);
  return {
    faults: spec.faults.filter((kind) => possible.includes(kind)),
    schedule: spec.schedule.filter(({ kind }) => possible.includes(kind)).map(dropCrashPoint),
    leftOut: kinds.filter((kind) => !possible.includes(kind)),
  };
}

/** Only the simulator can crash a node between two system calls. */
function dropCrashPoint(fault: ScheduledFault): ScheduledFault {
  const { point, ...asked } = Object(fault.asked);
  return point === undefined ? fault : { ...fault, asked };
}
