/**
 * Runs one trial in this process, records it in a results database, and returns its summary. It is called by the
 * runner's child processes, or by a runner that is `inProcess`.
 */

import { rmSync } from 'node:fs';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { createTemporaryFolder } from '../../runtime/temporary-folder.ts';
import { digestAnswers } from '../../trial/determinism.ts';
import type { ImageCache } from '../../trial/images/cache.ts';
import type { RunOptions } from '../../trial/run.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { isSimulated } from '../../world/name.ts';
import { endAsBroken, watchUserCode } from '../fatal-end.ts';
import { listAllFingerprints } from '../identity/examine.ts';
import { buildRunData } from '../run-data.ts';
import { addStacks } from '../stacks/add-stacks.ts';
import { buildReplayInput, limitReplay } from '../stacks/replay.ts';
import { type RecordedTrial, summarizeTrial, type TrialEvent } from '../summary.ts';
import { addNativeDigests } from './native-digests.ts';
import { type ReproducibleRunOptions, runReproducibly } from './reproducible-run.ts';

export interface StoredRunSettings
  extends Pick<ReproducibleRunOptions, 'origin' | 'earlier' | 'storesOnlyFailure' | 'preflight' | 'stacksSignal'> {
  /** False for a trial whose report nobody will read. */
  readonly report?: boolean;
  readonly failFast?: boolean | undefined;
  /** Adds the `fingerprints` of a violation to the summary. */
  readonly examines?: boolean | undefined;
  /** Checks the history while it grows, to report a violation before the trial ends. */
  readonly warnsEarly?: boolean | undefined;
  /** The trial itself runs from its start, because its report shows the calls before each crash. */
  readonly images?: ImageCache | undefined;
}

export async function runStored(
  spec: CompleteSpec,
  {
    warnsEarly,
    examines,
    images,
    failFast = false,
    report = true,
    ...settings
  }: StoredRunSettings & Pick<RunOptions, 'store' | 'signal' | 'replDriver'>,
  emit: (event: TrialEvent) => void,
): Promise<RecordedTrial> {
  let id = '';
  let reruns = 0;
  let environmentReruns = 0;
  const startedAt = performance.now();
  const { signal, stacksSignal } = settings;
  const watch = watchUserCode(spec, (reason) => emit({ fatal: endAsBroken(settings.store, id, reason, spec) }));
  const { verdict, durationNs, traceHash, marks, methods, simulated, ...stored } = await runReproducibly(spec, {
    ...settings,
    // An expected failure must not end the trial, and only the final reads tell a loss from a stale read.
    failFast: failFast && !examines,
    onBegan(began) {
      id = began;
      emit({ began });
    },
    onRepeated: () => reruns++,
    identifyCrashes:
      report || examines ? (run) => addNativeDigests(spec, run, { signal, images, startedAt }) : undefined,
    onJudged: () => emit({ judged: true }),
    onEnvironmentRerun: () => emit({ environmentRerun: ++environmentReruns }),
    onStopped: watch.allowLoops,
    onProgress: (progress) => emit({ progress }),
    onPreflightError: (preflightError) => emit({ preflightError }),
    ...(warnsEarly && { onViolation: (violation) => emit({ violation }) }),
  }).finally(watch.stop);
  const replayInput = simulated && verdict.outcome === 'violation' ? buildReplayInput(spec, simulated) : undefined;
  if (replayInput !== undefined && report) {
    emit({ readsStacks: true });
    await addStacks(settings.store, stored.id, replayInput, limitReplay(startedAt, signal, stacksSignal));
  }
  const written = report ? writeReport(settings.store, stored.id) : { reportPath: null, reportError: null };
  const faults = settings.store.readFaults(stored.id);
  const recording = {
    operations: { [Symbol.iterator]: () => settings.store.readOperations(stored.id) },
    nodeEvents: { [Symbol.iterator]: () => settings.store.readNodeEvents(stored.id).values() },
  };
  const io = verdict.outcome === 'violation' ? settings.store.readIoRecord(stored.id) : undefined;
  const finished = { verdict, faults, io, recording, virtualNs: durationNs, traceHash, marks, methods };
  return {
    ...summarizeTrial(spec, finished),
    stored: { ...stored, ...written },
    ...(reruns > 0 && { reruns }),
    ...(isSimulated(spec) && { answersDigest: digestAnswers(recording.operations, verdict) }),
    ...(examines &&
      verdict.outcome === 'violation' && { fingerprints: listAllFingerprints(spec, buildRunData(spec, finished)) }),
  };
}

/** Calls `use` with a temporary results database, and deletes it afterwards. */
export async function withScratchDatabase<T>(use: (database: ResultsDatabase) => Promise<T>): Promise<T> {
  const directory = createTemporaryFolder().path;
  try {
    const database = openResultsDatabase(directory, 'write');
    return await use(database).finally(() => database.close());
  } finally {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}
