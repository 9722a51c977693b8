/**
 * Loses or holds back every message of one type between the nodes. Random loss rarely hits a rare message, and a
 * partition stops the common ones too, so neither shows what happens if only one step of a protocol fails.
 *
 * The type comes from the traffic (world/message-filters.ts). Once it is known, the fault's record gets parameters that
 * name it, so that a rerun or a shrunk trial stops the same messages.
 */

import { z } from 'zod';
import { SECOND } from '../../history/time-units.ts';
import { between, chance, pick } from '../../runtime/draw.ts';
import type { FilterCounts, FirstMatch, RemoveFilter } from '../../world/message-filters.ts';
import { requireControl } from '../../world/world.ts';
import { type ActiveFault, type Fault, type FaultEffect, type NemesisContext, toFaultEffect } from '../fault.ts';
import { waitForElection } from '../scheduling/election-wait.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';

/** Each key selects an independent seeded random number. */
const DRAW_KEY = { action: 0, nth: 1, nthMax: 2, afterElection: 3 } as const;
/** Most protocols send only a few types within one fault. */
const NTH_MAXIMA = [4, 4, 8, 16];
const TYPE_CHARS_SHOWN = 40;

const schema = z
  .object({
    action: z.enum(['lose', 'hold']),
    type: z.string().optional(),
    /** Without a `type`: takes the nth distinct type that arrives. */
    nth: z.number().int().positive().optional(),
    /** First waits for a new leader, for at most half of the fault's time. */
    afterElection: z.boolean().default(false),
    /** Then lets all messages pass for this long. */
    delayNs: z.number().int().nonnegative().default(0),
  })
  .refine(({ type, nth }) => (type === undefined) !== (nth === undefined), 'give either "type" or "nth"');

type Params = z.infer<typeof schema>;

export const messageType: Fault = {
  name: 'message-type',
  summary: 'every message of one type is lost or held back, sometimes right after an election',
  traits: BUILT_IN_TRAITS['message-type'],
  needs: ['links', 'message-types'],
  paramsSchema: schema,
  draw: (draw, occurrence) => ({
    action: pick(draw(occurrence, DRAW_KEY.action), ['lose', 'hold']),
    nth: between(draw(occurrence, DRAW_KEY.nth), 1, pick(draw(occurrence, DRAW_KEY.nthMax), NTH_MAXIMA)),
    afterElection: chance(draw(occurrence, DRAW_KEY.afterElection), 250_000),
  }),
  begin: (context, params, done) => done(beginFiltering(context, schema.parse(params))),
};

function beginFiltering(context: NemesisContext, params: Params): ActiveFault {
  const { world, durationNs = SECOND } = context;
  const { clock } = world;
  const { action, type, nth = 1 } = params;
  const beganAt = clock.now();
  let electedAt: number | undefined;
  let cancelWait = (): void => {};
  let removeFilter: RemoveFilter | undefined;
  let onChange: ((soFar: FaultEffect) => void) | undefined;
  /** No message of the type has got through since `since`. */
  let first: (FirstMatch & { readonly since: number }) | undefined;

  const buildEffect = (counts?: FilterCounts): FaultEffect => {
    if (first === undefined)
      return toFaultEffect({
        noEffect: type === undefined ? 'too few messages arrived' : `no ${quoteType(type)} message arrived`,
      });
    const afterElection = electedAt !== undefined;
    const delayNs = Math.max(0, Math.round(first.since - (electedAt ?? beganAt)));
    return {
      tookEffect: true,
      evidence: { type: first.type, firstMessageAt: first.at, ...counts },
      resolved: {
        summary: `${describeFilter(action, first.type)}${afterElection ? ' after an election' : ''}`,
        params: { action, type: first.type, afterElection, delayNs },
      },
    };
  };

  const addFilter = (): void => {
    const addedAt = clock.now();
    const fallbackAt = (addedAt + beganAt + durationNs) / 2;
    removeFilter = requireControl(world, 'links').addFilter?.(
      { action, type: type ?? { nth, fallbackAt } },
      (match) => {
        const isFallback = type === undefined && match.at >= fallbackAt;
        first = { ...match, since: isFallback ? match.at : addedAt };
        onChange?.(buildEffect());
      },
    );
  };

  const addFilterAfterDelay = (): void => {
    if (params.delayNs === 0) addFilter();
    else cancelWait = clock.after(params.delayNs, addFilter);
  };

  if (params.afterElection)
    cancelWait = waitForElection(context, durationNs / 2, (wasElected) => {
      if (wasElected) electedAt = clock.now();
      addFilterAfterDelay();
    });
  else addFilterAfterDelay();

  return {
    targets: world.nodes,
    summary: describeFilter(action, type),
    evidence: {},
    watch(listener) {
      onChange = listener;
    },
    heal(onHealed) {
      cancelWait();
      if (removeFilter === undefined) clock.after(0, () => onHealed(buildEffect()));
      else removeFilter((counts) => onHealed(buildEffect(counts)));
    },
  };
}

/** A noun phrase, such as 'loss of all "vote" messages'. */
function describeFilter(action: Params['action'], type: string | undefined): string {
  const messages = type === undefined ? 'one type of message' : `all ${quoteType(type)} messages`;
  return `${action === 'lose' ? 'loss' : 'delay'} of ${messages}`;
}

const quoteType = (type: string): string => JSON.stringify(type.slice(0, TYPE_CHARS_SHOWN));
