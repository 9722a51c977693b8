/**
 * Builds a fault that applies one link rule to all links, to those of some nodes, or to links that the schedule names.
 * The slow and lossy faults are defined with it.
 */

import { z } from 'zod';
import type { Json } from '../../history/operation.ts';
import type { Draw } from '../../runtime/draw.ts';
import type { Capability } from '../../world/capabilities.ts';
import { allLinks, type DirectedLink, type LinkRule, type NodeId } from '../../world/world.ts';
import type { Fault } from '../fault.ts';
import { discountIfBypassed, type LinkSums } from '../links.ts';
import { drawTarget, resolveTargets, targetSchema } from '../targets/targets.ts';

interface LinkFaultDefinition extends Pick<Fault, 'name' | 'summary' | 'traits'> {
  /** The capabilities that the fault needs. Defaults to 'links'. */
  readonly needs?: readonly Capability[];
  /**
   * Generates the parameters for one occurrence. In `draw(occurrence, key)`, keys 0 and 1 are reserved for the target.
   */
  draw(draw: Draw, occurrence: number): { readonly [name: string]: Json };
  readonly parameters: z.ZodType<Partial<LinkRule>>;
  describe(rule: Partial<LinkRule>): string;
  /** Whether the link counters show that the rule took effect. */
  showsEffect(traffic: LinkSums): boolean;
}

export function defineLinkFault(definition: LinkFaultDefinition): Fault {
  const schema = z.object({
    target: targetSchema,
    /** Replaces the target. Each link has one direction. */
    links: z.array(z.object({ from: z.string(), to: z.string() })).optional(),
    parameters: definition.parameters,
  });
  return {
    name: definition.name,
    summary: definition.summary,
    traits: definition.traits,
    needs: definition.needs ?? ['links'],
    paramsSchema: schema,
    draw: (draw, occurrence, nodes) => ({
      target: drawTarget(draw, occurrence, nodes, ['one', 'minority', 'leader', 'all', 'all']),
      parameters: definition.draw(draw, occurrence),
    }),
    begin(context, params, done) {
      const { target, links, parameters: rule } = schema.parse(params);
      const all = context.world.nodes;
      const namedLinks =
        links && allLinks(all).filter((link) => links.some(({ from, to }) => from === link.from && to === link.to));
      const nodes = namedLinks
        ? all.filter((node) => namedLinks.some(({ from }) => from === node))
        : resolveTargets(context, target);
      const affectedLinks = namedLinks ?? linksOf(all, nodes);
      const where =
        namedLinks && namedLinks.length < allLinks(all).length
          ? namedLinks.map(({ from, to }) => `${from}→${to}`).join(', ')
          : `links of ${nodes.join(', ')}`;
      if (!affectedLinks.some((link) => context.isLinkUsed?.(link) ?? true)) {
        done(null);
        return;
      }
      context.links.impose(affectedLinks, rule, (removeRule) =>
        done({
          targets: nodes,
          summary: `${where}: ${definition.describe(rule)}`,
          evidence: { links: affectedLinks.length },
          heal: (onHealed) =>
            removeRule((traffic) =>
              onHealed(
                discountIfBypassed(traffic, { evidence: { ...traffic }, tookEffect: definition.showsEffect(traffic) }),
              ),
            ),
        }),
      );
    },
  };
}

/** Links that begin or end at one of the nodes. */
function linksOf(all: readonly NodeId[], nodes: readonly NodeId[]): DirectedLink[] {
  return allLinks(all).filter((link) => nodes.includes(link.from) || nodes.includes(link.to));
}
