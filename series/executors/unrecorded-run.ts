/**
 * Simulates one trial in this thread, and keeps nothing but its summary. With `withExecution`, the summary includes
 * details of the execution, which shrinking and the determinism check need.
 */

import { digestAnswers } from '../../trial/determinism.ts';
import type { SimulateOptions } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { listAllFingerprints } from '../identity/examine.ts';
import { freezeFinalFaults, freezeRun, shrinksToScript } from '../observed/freeze.ts';
import { buildRunData } from '../run-data.ts';
import { summarizeTrial, type TrialSummary } from '../summary.ts';
import { simulateInMatchingEnvironment } from './matching-environment.ts';
import { addNativeDigests } from './native-digests.ts';
import { simulatePreflight } from './preflight-run.ts';

/** What a summary should include besides its usual fields. */
export interface SummaryExtras {
  /** The details of the execution, which shrinking needs. */
  readonly withExecution?: boolean | undefined;
  /** The `fingerprints` of a violation. A crash then gets the identity that it would have in a stored trial. */
  readonly examines?: boolean | undefined;
}

interface UnrecordedRunOptions
  extends Pick<SimulateOptions, 'signal' | 'onPreflightError' | 'images' | 'preflight'>,
    SummaryExtras {
  /** Called at a violation, before the further runs that identify its crashes. */
  readonly onFailure?: () => void;
}

export async function simulateUnrecorded(
  spec: CompleteSpec,
  { withExecution = false, examines, signal, onPreflightError, images, preflight, onFailure }: UnrecordedRunOptions,
): Promise<TrialSummary> {
  const startedAt = performance.now();
  const listsFiles = withExecution || worldKindOf(spec) === 'servers';
  const options = { details: false, listsFiles, signal, images, onPreflightError, preflight };
  const {
    run,
    found,
    reruns = 0,
  } = spec.onlyPreflight
    ? await simulatePreflight(spec, options)
    : { run: await simulateInMatchingEnvironment(spec, options) };
  if (run.verdict.outcome === 'violation') onFailure?.();
  const verdict = examines ? await addNativeDigests(spec, run, { signal, images, startedAt }) : run.verdict;
  const simulated = { ...run, verdict };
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
  const { recording, loadedFiles, inherited } = simulated;
  return {
    ...summarizeTrial(spec, simulated),
    ...(verdict.outcome === 'violation' && {
      answersDigest: digestAnswers(recording.operations, verdict),
      ...(loadedFiles && { loadedFiles }),
    }),
    ...(reruns > 0 && { reruns }),
    ...(crashSites && { crashSites }),
    ...(changes && { changes, writes }),
    ...(shrinksToScript(spec) && { frozen: freezeRun(spec, simulated) }),
    ...(examines &&
      verdict.outcome === 'violation' && { fingerprints: listAllFingerprints(spec, buildRunData(spec, simulated)) }),
    ...(found && { preflight: found }),
    ...(withExecution && {
      execution: {
        faultParams: Object.fromEntries(simulated.faults.map(({ index, params }) => [index, params])),
        finalFaults: freezeFinalFaults(spec, simulated),
        performed,
        shownAfterNs,
        elections,
        loadedFiles,
        hasOnlyRecordedVariables: inherited && true,
      },
    }),
  };
}
