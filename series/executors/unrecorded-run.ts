/**
 * Simulates one trial in this thread, and keeps nothing but its summary. With `withExecution`, the summary includes
 * details of the execution, which shrinking and the determinism check need.
 */

import { digestAnswers } from '../../trial/determinism.ts';
import { type SimulateOptions, simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { listAllFingerprints } from '../identity/examine.ts';
import { freezeFinalFaults, freezeRun, shrinksToScript } from '../observed/freeze.ts';
import { buildRunData } from '../run-data.ts';
import { summarizeTrial, type TrialSummary } from '../summary.ts';
import { examineDisplaced } from './displaced.ts';
import { addNativeDigests } from './native-digests.ts';

/** What a summary should include besides its usual fields. */
export interface SummaryExtras {
  /** The details of the execution, which shrinking needs. */
  readonly withExecution?: boolean | undefined;
  /** The `fingerprints` of a violation. A crash then gets the identity that it would have in a stored trial. */
  readonly examines?: boolean | undefined;
}

export async function simulateUnrecorded(
  spec: CompleteSpec,
  {
    withExecution = false,
    examines,
    signal,
    onPreflightError,
    images,
  }: Pick<SimulateOptions, 'signal' | 'onPreflightError' | 'images'> & SummaryExtras,
): Promise<TrialSummary> {
  let reruns = 0;
  const listeners = { onPreflightError, onRepeated: () => reruns++ };
  const run = await simulateTrial(spec, { details: false, listsFiles: withExecution, signal, images, ...listeners });
  const simulated = examines ? await addNativeDigests(spec, run, signal) : run;
  // `drive` is the result of running the clients and the nemesis, and `performed` lists the operations that ran.
  const {
    performed = [],
    mainBeganAt: clientsBeganAt = 0,
    elections,
    crashSites,
    changes,
    writes,
  } = simulated.drive ?? {};
  const shownAfterNs = (simulated.verdict.anomalies[0]?.at ?? Number.MAX_SAFE_INTEGER) - clientsBeganAt;
  const { loadedFiles, hasOnlyRecordedVariables } = simulated;
  const { verdict, recording } = simulated;
  return {
    ...summarizeTrial(spec, simulated),
    ...(verdict.outcome === 'violation' && { answersDigest: digestAnswers(recording.operations) }),
    ...(reruns > 0 && { reruns }),
    ...(crashSites && { crashSites }),
    ...(changes && { changes, writes }),
    ...(shrinksToScript(spec) && { frozen: freezeRun(spec, simulated) }),
    ...(examines &&
      verdict.outcome === 'violation' && { fingerprints: listAllFingerprints(spec, buildRunData(spec, simulated)) }),
    ...(examines && (await examineDisplaced(spec, simulated.displaced, signal))),
    ...(simulated.onlyPreflightFailed && { onlyPreflightFailed: true }),
    ...(withExecution && {
      execution: {
        faultParams: Object.fromEntries(simulated.faults.map(({ index, params }) => [index, params])),
        finalFaults: freezeFinalFaults(spec, simulated),
        performed,
        shownAfterNs,
        elections,
        loadedFiles,
        hasOnlyRecordedVariables,
      },
    }),
  };
}
