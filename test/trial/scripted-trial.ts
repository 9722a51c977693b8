/** The real driver and judge, around a system that a test has put together. */

import { MemoryRecorder } from '../../history/store/memory-recorder.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';
import type { SystemObserver, SystemRun } from '../../systems/running-system.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { TrialRun } from '../../trial/trial-run.ts';

type Start = (observer: SystemObserver) => Promise<Pick<SystemRun, 'system' | 'advance' | 'stop'>>;

export async function runScriptedTrial(spec: CompleteSpec, start: Start) {
  const recorder = new MemoryRecorder();
  const trial = new TrialRun(spec, recorder);
  const run = await start(trial.observer);
  await trial.drive({ ...run, stopBackgroundFaults() {}, simulated: null }, {}).finally(run.stop);
  const { operations } = recorder.recording();
  const verdict = await trial.conclude(operations, false);
  const data = { ...trialOfHistory('', operations, verdict, {}, []), faults: [...trial.faults.values()] };
  return { verdict, sentence: describeTrialVerdict(data) };
}
