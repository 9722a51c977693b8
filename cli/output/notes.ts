/** The notes that `check`, `import` and `show` print beside a verdict. */

import type { Verdict } from '../../checker/verdict.ts';

interface JudgedHistory {
  /** How its file was read. */
  readonly notes?: readonly string[] | undefined;
  readonly verdict: Verdict | null;
}

/** Leaves out the reasons that the verdict's sentence already includes. */
export function listNotes({ notes = [], verdict }: JudgedHistory): readonly string[] {
  const hasFurtherReasons =
    verdict?.outcome === 'pass' || (verdict?.outcome === 'violation' && verdict.anomalies.length > 0);
  return hasFurtherReasons ? [...notes, ...(verdict.reasons ?? [])] : notes;
}
