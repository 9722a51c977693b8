/** Runs one trial in this process and records it in a store. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { type RunOptions, runTrial } from '../../trial/run.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { endAsBroken, watchUserCode } from '../fatal-end.ts';
import { type RecordedTrial, summaryOf, type TrialEvent } from '../summary.ts';

export interface RunSettings extends Pick<RunOptions, 'origin' | 'report' | 'storesOnlyFailure'> {
  readonly failFast?: boolean | undefined;
  /** Judges the history while it grows, to tell a violation early. */
  readonly warnsEarly?: boolean | undefined;
}

export async function runStored(
  spec: CompleteSpec,
  { warnsEarly, failFast = false, ...settings }: RunSettings & Pick<RunOptions, 'store' | 'signal' | 'byHand'>,
  tell: (event: TrialEvent) => void,
): Promise<RecordedTrial> {
  let id = '';
  const watch = watchUserCode(spec, (reason) => tell({ fatal: endAsBroken(settings.store, id, reason, spec) }));
  const { verdict, durationNs, traceHash, marks, methods, ...stored } = await runTrial(spec, {
    ...settings,
    failFast,
    onBegan(began) {
      id = began;
      tell({ began });
    },
    onStopped: watch.allowLoops,
    onProgress: (progress) => tell({ progress }),
    ...(warnsEarly && { onViolation: (violation) => tell({ violation }) }),
  }).finally(watch.stop);
  const faults = settings.store.readFaults(stored.id);
  const recording = { operations: settings.store.readOperations(stored.id) };
  const ran = { verdict, faults, recording, virtualNs: durationNs, traceHash, marks, methods };
  return { ...summaryOf(spec, ran), stored };
}

/** Lends a store that is deleted afterwards. */
export async function withScratchStore<T>(use: (store: ResultsDatabase) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-trial-'));
  try {
    const store = openResultsDatabase(directory, 'write');
    return await use(store).finally(() => store.close());
  } finally {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}
