/**
 * Chooses new targets for a network fault whose links are idle, so that it can take effect. A link is idle if one of
 * its nodes is not running, or if it has never carried traffic.
 */

import type { Json } from '../../history/operation.ts';
import { draws } from '../../seed/draw.ts';
import type { DirectedLink } from '../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../fault.ts';
import type { ScheduledFault } from '../scheduling/schedule.ts';
import { isNetworkFault } from './roles/aims.ts';

const REDRAWS_MAX = 30;

/** The schedule must allow it (`movable`), and the world must count traffic. A rerun keeps its `recorded` links. */
export const canRetarget = ({ world }: NemesisContext, fault: Fault, { movable, recorded }: ScheduledFault): boolean =>
  movable === true && recorded === undefined && isNetworkFault(fault) && world.links?.counts !== undefined;

/**
 * Draws other targets until the fault meets a link in use. If none does, it begins as planned. `done` also gets the
 * parameters used.
 */
export function beginOnUsedLinks(
  context: NemesisContext,
  fault: Fault,
  planned: ScheduledFault,
  done: (active: ActiveFault | null, params: Json) => void,
): void {
  const { world } = context;
  const draw = draws(0, `nemesis.move.${planned.at}`);
  const { asked: plannedParams } = planned;
  // The link rule, such as the length of a delay, is kept when the targets are redrawn.
  const { parameters: linkRule } = plannedParams as { readonly parameters?: Json };
  const redrawParams = (attemptIndex: number): Json => ({
    ...(fault.draw(draw, attemptIndex, world.nodes) as object),
    ...(linkRule !== undefined && { parameters: linkRule }),
  });
  world.links?.counts?.((counts) => {
    const isLinkUsed = ({ from, to }: DirectedLink): boolean =>
      [from, to].every((node) => world.view(node).state === 'running') &&
      counts.some((link) => link.from === from && link.to === to && link.sent > 0);
    const attempt = (params: Json, attemptIndex: number): void =>
      fault.begin({ ...context, isLinkUsed }, params, (active) => {
        if (active !== null) done(active, params);
        else if (attemptIndex < REDRAWS_MAX) attempt(redrawParams(attemptIndex), attemptIndex + 1);
        else fault.begin(context, plannedParams, (unmoved) => done(unmoved, plannedParams));
      });
    attempt(plannedParams, 0);
  });
}
