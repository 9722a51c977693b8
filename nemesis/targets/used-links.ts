/**
 * Chooses new targets for a network fault whose links are idle, so that it can take effect. A link is idle if one of
 * its nodes is not running, or if it has never carried traffic.
 */

import type { Json } from '../../history/operation.ts';
import { draws } from '../../runtime/draw.ts';
import type { DirectedLink } from '../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../fault.ts';
import { followsCluster } from '../lookup.ts';
import type { ScheduledFault } from '../scheduling/schedule.ts';
import { isNetworkFault } from './roles/aims.ts';

const REDRAWS_MAX = 30;
/** A fixed seed is enough: the label of the draws contains the fault's planned time, so they vary with the schedule. */
const REDRAW_SEED = 0;

/** The schedule must allow it (`movable`), and the world must count traffic. A rerun keeps its `recorded` links. */
export const canRetarget = ({ world }: NemesisContext, fault: Fault, { movable, recorded }: ScheduledFault): boolean =>
  movable === true &&
  recorded === undefined &&
  isNetworkFault(fault) &&
  !followsCluster(fault) &&
  world.links?.counts !== undefined;

/**
 * Begins the fault with its planned targets, or else with redrawn ones, as soon as they include a link in use. If no
 * draw does, the fault begins as planned, on idle links.
 * @param onBegun called once, with the running fault (null if it found no target at all) and the parameters that it was
 * given
 */
export function beginOnUsedLinks(
  context: NemesisContext,
  fault: Fault,
  planned: ScheduledFault,
  onBegun: (runningFault: ActiveFault | null, params: Json) => void,
): void {
  const { world } = context;
  const draw = draws(REDRAW_SEED, `nemesis.move.${planned.at}`);
  // A schedule stores all of a fault's parameters, including its targets, under `asked`.
  const { asked: plannedParams } = planned;
  // One of them, itself named `parameters`, is the rule for the affected links, such as the length of a delay. A redraw
  // keeps it.
  const { parameters: linkRule } = plannedParams as { readonly parameters?: Json };
  const redrawParams = (attemptIndex: number): Json => ({
    ...(fault.draw(draw, attemptIndex, world.nodes) as object),
    ...(linkRule !== undefined && { parameters: linkRule }),
  });
  world.links?.counts?.((counts) => {
    const isLinkUsed = ({ from, to }: DirectedLink): boolean =>
      [from, to].every((node) => world.view(node).state === 'running') &&
      counts.some((link) => link.from === from && link.to === to && link.sent > 0);
    // Given `isLinkUsed`, a fault whose links are all idle does not begin, and reports null.
    const attempt = (params: Json, attemptIndex: number): void =>
      fault.begin({ ...context, isLinkUsed }, params, (runningFault) => {
        if (runningFault !== null) onBegun(runningFault, params);
        else if (attemptIndex < REDRAWS_MAX) attempt(redrawParams(attemptIndex), attemptIndex + 1);
        else fault.begin(context, plannedParams, (faultAsPlanned) => onBegun(faultAsPlanned, plannedParams));
      });
    attempt(plannedParams, 0);
  });
}
