/** Decides which failures of simulated programs and servers are compared with real processes. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { effectOf } from '../purposes.ts';
import type { Purpose, TrialSummary } from '../summary.ts';
import { withWorlds } from './revise.ts';

type Earlier = Pick<TrialSummary, 'traceHash' | 'worlds'>;

export interface ConfirmOptions {
  readonly purpose: Purpose;
  /** An earlier run of this trial that is in no store. */
  readonly earlier?: Earlier;
}

interface Recording {
  readonly store?: ResultsDatabase | undefined;
  readonly origin?: { readonly repeatOf?: unknown } | undefined;
}

/** Trials for the other purposes look for a failure that is known already. */
const DISCOVERING: readonly Purpose[] = ['seed', 'single', 'probe', 'baseline'];

export async function confirmed(
  spec: CompleteSpec,
  trial: TrialSummary,
  options: ConfirmOptions & Recording,
  compare: () => Promise<TrialSummary['worlds']>,
): Promise<TrialSummary> {
  if (trial.outcome !== 'violation' || !trialTraits(spec).isTraced) return trial;
  const { purpose, store, origin, earlier = storedRun(store, origin?.repeatOf) } = options;
  const isNew = DISCOVERING.includes(purpose) && effectOf({ ...trial, purpose }) !== 'none';
  let worlds: TrialSummary['worlds'];
  // Processes may behave differently each time, but the same trace must get the same verdict.
  if (earlier?.traceHash === trial.traceHash) worlds = earlier.worlds;
  else if (isNew || earlier?.worlds?.withdrawn) worlds = await compare();
  return worlds === undefined ? trial : withWorlds(trial, worlds, store);
}

function storedRun(store: ResultsDatabase | undefined, id: unknown): Earlier | undefined {
  const row = typeof id === 'string' ? store?.getTrial(id) : undefined;
  return row?.verdict ? { traceHash: row.traceHash, worlds: parseStoredVerdict(row).worlds } : undefined;
}
