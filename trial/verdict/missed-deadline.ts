/** Tells a store that may only have been late from one that contradicted itself. */

import { anyModelFor } from '../../checker/models/registry.ts';
import { CONVERGENCE_MODELS } from '../../checker/models/whole/convergence.ts';
import type { WholeModel } from '../../checker/models/whole/whole-model.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { modelOf, type Named, workloadOf } from '../spec/definitions.ts';

/** What a final read shows of nodes that have not converged yet. A counter is too high until its decrements arrive. */
const UNCONVERGED = ['lost-element', 'lost-increment', 'count-too-high', 'judged'];

/** Whether more time might have avoided this anomaly. */
export function isMissedDeadline({ violation, shape, facts }: Anomaly, spec: Named): boolean {
  if (violation !== 'linearizability') return violation === 'liveness';
  const model = modelOf(spec);
  // Nothing tells whether the finding of a user's judge is an absence.
  if (typeof model !== 'string') return shape === 'judged' && workloadOf(spec).agreesInMs !== undefined;
  if (shape === 'lost-message' || shape === 'lost-commit') return facts.isFinal === true;
  return (
    UNCONVERGED.includes(shape) && model !== 'auto' && CONVERGENCE_MODELS.includes(anyModelFor(model) as WholeModel)
  );
}
