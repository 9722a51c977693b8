/** Lists the systems under test that the service offers in its form for starting a trial. */

import { formatSystemLabel } from '../reports/tested-system.ts';
import type { specFieldsOf } from '../trial/project/project.ts';
import { listReadySystems } from '../trial/spec/choices.ts';
import type { Definitions } from '../trial/spec/definitions.ts';

/** A system, with the options, workload and model that the project gives it. */
export type SystemOffer = ReturnType<typeof specFieldsOf> & { readonly system: string };

/** The name by which lists of trials know the system. */
export const formatOfferLabel = (system: string, { systems }: Definitions): string =>
  formatSystemLabel(system, systems.get(system)?.name) ?? system;

/** Returns one offer for each system, those of the project's configuration first. The first is the default. */
export function listOffers(configured: readonly SystemOffer[], definitions: Definitions): SystemOffer[] {
  const all = [...configured, ...listReadySystems(definitions).map((system) => ({ system }))];
  return all.filter(({ system }, index) => all.findIndex((other) => other.system === system) === index);
}
