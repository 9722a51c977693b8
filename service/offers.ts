/** The systems that the service can start. */

import type { specFieldsOf } from '../trial/project/project.ts';
import { listReadySystems } from '../trial/spec/choices.ts';
import type { Definitions } from '../trial/spec/definitions.ts';

/** A system, with the options, workload and model that the project gives it. */
export type Offer = ReturnType<typeof specFieldsOf> & { readonly system: string };

/** One offer for each system, the project's own first. The first is the default. */
export function offersOfService(own: readonly Offer[], definitions: Definitions): Offer[] {
  const all = [...own, ...listReadySystems(definitions).map((system) => ({ system }))];
  return all.filter(({ system }, at) => all.findIndex((other) => other.system === system) === at);
}
