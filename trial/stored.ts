/** Parses the verdict and the spec of a stored trial. */

import { z } from 'zod';
import type { OwnModel } from '../checker/models/own-model.ts';
import type { Verdict } from '../checker/verdict.ts';
import { reasonSchema } from '../history/reasons/schema.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import { ordealCommand } from '../runtime/shell-word.ts';
import { historySourceOf } from './imported/history-source.ts';
import { InputError } from './input-error.ts';
import type { Defined, Named } from './spec/definitions.ts';
import { BUILT_IN, modelOf } from './spec/definitions.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { parseSpec } from './spec/spec.ts';

/** The fields that verdicts of all versions share. */
const verdictSchema = z.looseObject({
  outcome: z.enum(['pass', 'violation', 'unknown', 'vacuous', 'broken']),
  model: z.string(),
  reasons: z.array(z.string()),
  codedReasons: z.array(reasonSchema).optional(),
  anomalies: z.array(z.looseObject({ violation: z.string(), core: z.array(z.number()), facts: z.looseObject({}) })),
  keys: z.array(z.looseObject({})),
  statistics: z.looseObject({ operations: z.number() }),
});

/** The verdict of a trial. Throws InputError if it is missing or malformed. */
export function storedVerdict(trial: TrialRow): Verdict {
  if (trial.verdict === null)
    throw new InputError(`trial ${trial.id} has no verdict yet: \`${ordealCommand('report', trial.id)}\` judges it`);
  const { error } = verdictSchema.safeParse(trial.verdict);
  if (error !== undefined)
    throw new InputError(
      `the stored verdict of trial ${trial.id} is invalid (${error.issues.map(({ path }) => path.join('.') || 'top level').join(', ')} ` +
        'missing or wrong): somebody changed the store; take the trial from a bundle or a backup',
    );
  return trial.verdict as unknown as Verdict;
}

/** The complete spec of a recorded trial. Throws InputError if it is missing or this version cannot run it. */
export function storedSpec(trial: TrialRow & Defined): CompleteSpec {
  if (trial.spec === null || historySourceOf(trial) !== null)
    throw new InputError(`trial ${trial.id} is a history without a spec: it can be judged, not run again`);
  try {
    return parseSpec({ ...(trial.spec as object), definitions: trial.definitions });
  } catch (error) {
    if (error instanceof InputError) throw new InputError(`trial ${trial.id} can't be run again: ${error.message}`);
    throw error;
  }
}
/** The model of a trial that was run. Undefined for an imported history. */
export function storedModel({
  spec,
  workload,
  definitions = BUILT_IN,
}: TrialRow & Defined): string | OwnModel | undefined {
  const { model } = (spec ?? {}) as Named;
  if (workload === null || (model === undefined && !definitions.workloads.has(workload))) return undefined;
  return modelOf({ workload, model, definitions });
}
