/** Stores the result of shrinking in the simulator. */

import type { Store } from '../../history/store/store.ts';
import { writeReport } from '../../trial/trial-report.ts';
import type { Runner } from '../runner.ts';
import type { RecordedTrial } from '../summary.ts';
import type { Tally } from '../tally.ts';
import type { Shrunk } from './shrink.ts';

/** `original` is the stored trial that was shrunk, or null for a spec. If the result repeats, the two reports link to each other. */
export async function keepShrunk(
  shrunk: Shrunk,
  original: string | null,
  { store, runner, tally }: { readonly store: Store; readonly runner: Runner; readonly tally: Tally },
): Promise<RecordedTrial> {
  const options = { purpose: 'recording', tally, store } as const;
  if (original === null) return runner.record(shrunk.spec, options);
  const kept = await runner.record(shrunk.spec, { ...options, origin: { shrunkFrom: original } });
  if (kept.traceHash === shrunk.traceHash) writeReport(store, original);
  return kept;
}
