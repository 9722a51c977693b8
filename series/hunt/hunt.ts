/**
 * Defines a hunt: a search for violations through many short, varied trials. A `Hunt` is plain data that maps each seed
 * to the spec of one trial, so a worker on another machine derives the same trial from the same seed. For
 * simulated servers, the spec also depends on what earlier trials have shown (search/learned.ts).
 *
 * Three terms, from general to specific:
 * - A plan is made once for a hunt. It lists what the seeds may choose from, such as faults and workloads.
 * - A scenario is a way to draw a trial from those choices: a load, and a generator of faults.
 * - A spec is what one seed has drawn: the complete settings of a trial, ready to run.
 */

import { z } from 'zod';
import { specSchema } from '../../trial/spec/schema.ts';
import type { WorldKind } from '../../trial/spec/world-kind.ts';
import { WORLD_NAMES } from '../../world/name.ts';
import { planSchema } from './planning/plan.ts';
import type { HuntTarget } from './target.ts';

/** What a queue's worker is told of a hunt, apart from its target. */
export const scenariosSchema = z.object({
  kind: z.enum(['processes', 'servers', 'programs', 'hosted']) satisfies z.ZodType<WorldKind>,
  world: z.enum(WORLD_NAMES),
  plan: planSchema,
  /** Set if the user wants only that one. */
  scenario: specSchema.shape.scenario,
});

export type Hunt = Readonly<z.output<typeof scenariosSchema>> & {
  /** The hunt's target: the system under test, and the settings that the user has fixed for all trials. */
  readonly target: HuntTarget;
  /** The planted bugs to enable. */
  readonly bugs: readonly string[];
  /** Whether the summaries of its violations get `fingerprints`. */
  readonly examines?: boolean | undefined;
};

/** Each trial on processes or of simulated servers takes seconds, so such a hunt gets through few seeds. */
export const isSlow = ({ kind }: Pick<Hunt, 'kind'>): boolean => ['processes', 'servers'].includes(kind);

/** The faults and the workload that the hunt was asked for. */
export const listRequestedNames = ({ faults = [], workload }: HuntTarget): string[] => [
  ...faults,
  ...(workload === undefined ? [] : [workload]),
];
