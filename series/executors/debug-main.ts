/**
 * Entry point of the process that replays a trial for `ordeal repro --debug`. It blocks for as long as the debugger
 * stops, so it has no time limit, and its parent handles Ctrl-C.
 *
 * It first rehearses the trial without a debugger. That yields the events and the proof of today's code, which may have
 * been rebuilt, and the environment in which that repeats the record.
 */

import { serveTasks } from '../../runtime/process/serve-tasks.ts';
import { InputError } from '../../trial/input-error.ts';
import { type SimulatedTrial, simulateTrial } from '../../trial/simulate.ts';
import { loadDefinitions } from '../../trial/spec/user-files.ts';
import type { DebugStops } from '../../world/simulator/debug-stops.ts';
import { planStop } from '../debug/plan-stop.ts';
import type { DebugNotice, DebugResult, DebugTask } from '../debug/task.ts';
import { summarizeTrial } from '../summary.ts';
import { simulateInMatchingEnvironment } from './matching-environment.ts';
import { findPreflight } from './preflight-run.ts';

async function replay(task: DebugTask, emit: (notice: DebugNotice) => void): Promise<DebugResult> {
  const spec = { ...task.spec, definitions: await loadDefinitions(task.files) };
  const preflight = await findPreflight(spec);
  const rehearsal = await simulateInMatchingEnvironment(spec, { preflight });
  const summarize = (trial: SimulatedTrial): DebugResult => {
    const { outcome, summary } = summarizeTrial(spec, trial);
    return { outcome, summary, trace: trial.traceHash, rehearsedTrace: rehearsal.traceHash };
  };
  if (rehearsal.verdict.outcome === 'broken' && rehearsal.traceHash !== task.recordedTrace) return summarize(rehearsal);
  let hasStopped = false;
  const simulate = (debug: DebugStops) => simulateTrial(spec, { debug, preflight, inherited: rehearsal.inherited });
  const stops = await planStop({ ...task, spec }, rehearsal, simulate, (notice) => {
    hasStopped ||= notice.kind !== 'warning';
    emit(notice);
  });
  const debugged = await simulate(stops);
  if (!hasStopped)
    throw new InputError('--debug: the replay ended before a node reached the stop; name an earlier event');
  return summarize(debugged);
}

serveTasks<DebugTask, DebugNotice, DebugResult>(
  (task, _signal, emit) =>
    replay(task, emit).catch((error: unknown) => {
      if (error instanceof InputError) return { refusal: error.message };
      throw error;
    }),
  0,
);
