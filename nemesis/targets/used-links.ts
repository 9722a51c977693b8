/**
 * Moves a fault away from links on which it could do nothing: those of dead nodes, and those that never carried
 * traffic.
 */

import type { Json } from '../../history/operation.ts';
import { draws } from '../../seed/draw.ts';
import type { DirectedLink } from '../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../fault.ts';
import type { ScheduledFault } from '../scheduling/schedule.ts';
import { isOnLinks } from './roles/aims.ts';

const REDRAWS_MAX = 30;

/** A rerun keeps its recorded links. */
export const mayMove = ({ world }: NemesisContext, fault: Fault, { movable, recorded }: ScheduledFault): boolean =>
  movable === true && recorded === undefined && isOnLinks(fault) && world.links?.counts !== undefined;

/**
 * Draws other targets until the fault meets a link in use. If none does, it begins as planned. `done` also gets the
 * parameters used.
 */
export function beginOnUsedLinks(
  context: NemesisContext,
  fault: Fault,
  planned: ScheduledFault,
  done: (active: ActiveFault | null, asked: Json) => void,
): void {
  const { world } = context;
  const draw = draws(0, `nemesis.move.${planned.at}`);
  const { parameters } = planned.asked as { readonly parameters?: Json };
  const redrawn = (which: number): Json => ({
    ...(fault.draw(draw, which, world.nodes) as object),
    ...(parameters !== undefined && { parameters }),
  });
  world.links?.counts?.((counts) => {
    const isLinkUsed = ({ from, to }: DirectedLink): boolean =>
      [from, to].every((node) => world.view(node).state === 'running') &&
      counts.some((link) => link.from === from && link.to === to && link.sent > 0);
    const attempt = (asked: Json, which: number): void =>
      fault.begin({ ...context, isLinkUsed }, asked, (active) => {
        if (active !== null) done(active, asked);
        else if (which < REDRAWS_MAX) attempt(redrawn(which), which + 1);
        else fault.begin(context, planned.asked, (unmoved) => done(unmoved, planned.asked));
      });
    attempt(planned.asked, 0);
  });
}
