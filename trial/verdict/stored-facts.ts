/** Checks the facts of a stored verdict once, so that readers can trust their types. */

import type { Verdict } from '../../checker/verdict.ts';
import { factsSchema } from '../../history/schemas/anomaly-facts.ts';
import { keepValidFields } from '../../history/schemas/fields.ts';

/** Leaves out the facts of a wrong type, which an edited bundle may have. */
export function parseStoredFacts(verdict: Verdict): Verdict {
  const anomalies = verdict.anomalies.map((anomaly) => ({
    ...anomaly,
    facts: keepValidFields(factsSchema, anomaly.facts),
  }));
  return { ...verdict, anomalies };
}
