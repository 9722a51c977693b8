/** A rerun finishes a search for environment variables that was cut short. Later reruns start from the original. */

import type { Json } from '../../history/operation.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { environmentSchema } from '../../trial/environment/schema.ts';

/** The rerun must have had the trial's trace. */
export function copyCompletedEnvironment(database: ResultsDatabase, id: string, rerunId: string): void {
  const readSpec = (trialId: string) => database.getTrial(trialId).spec as { readonly [field: string]: Json };
  const isCutShort = ({ environment }: ReturnType<typeof readSpec>): boolean =>
    environmentSchema.safeParse(environment).data?.untested !== undefined;
  const spec = readSpec(id);
  const rerun = readSpec(rerunId);
  if (isCutShort(spec) && !isCutShort(rerun) && rerun.environment)
    database.saveSpec(id, { ...spec, environment: rerun.environment });
}
