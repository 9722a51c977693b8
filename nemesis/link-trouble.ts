/** Shared by slow and lossy links: applies a rule to all links, to those of some nodes, or to named ones. */

import { z } from 'zod';
import type { Json } from '../history/operation.ts';
import type { Draw } from '../seed/draw.ts';
import type { Capability } from '../world/capabilities.ts';
import { allLinks, type DirectedLink, type LinkRule, type NodeId } from '../world/world.ts';
import type { Fault } from './fault.ts';
import type { LinkSums } from './links.ts';
import { drawTarget, resolveTargets, targetSchema } from './targets/targets.ts';

interface LinkTrouble {
  readonly name: string;
  readonly summary: string;
  /** The capabilities that the fault needs. Defaults to 'links'. */
  readonly needs?: readonly Capability[];
  /**
   * Generates the parameters for one occurrence. Components 0 and 1 of the draw are reserved for choosing the target.
   */
  draw(draw: Draw, which: number): { readonly [name: string]: Json };
  readonly parameters: z.ZodType<Partial<LinkRule>>;
  describe(rule: Partial<LinkRule>): string;
  /** Whether the link counters show that the rule took effect. */
  proves(seen: LinkSums): boolean;
}

export function linkTrouble(trouble: LinkTrouble): Fault {
  const askedSchema = z.object({
    target: targetSchema,
    /** Replaces the target. Each link has one direction. */
    links: z.array(z.object({ from: z.string(), to: z.string() })).optional(),
    parameters: trouble.parameters,
  });
  return {
    name: trouble.name,
    summary: trouble.summary,
    needs: trouble.needs ?? ['links'],
    asked: askedSchema,
    draw: (draw, which, nodes) => ({
      target: drawTarget(draw, which, nodes, ['one', 'minority', 'leader', 'all', 'all']),
      parameters: trouble.draw(draw, which),
    }),
    begin(context, asked, done) {
      const { target, links, parameters: rule } = askedSchema.parse(asked);
      const all = context.world.nodes;
      const named =
        links && allLinks(all).filter((one) => links.some(({ from, to }) => from === one.from && to === one.to));
      const nodes = named
        ? all.filter((node) => named.some(({ from }) => from === node))
        : resolveTargets(context, target);
      const touched = named ?? linksOf(all, nodes);
      const where =
        named && named.length < allLinks(all).length
          ? named.map(({ from, to }) => `${from}→${to}`).join(', ')
          : `links of ${nodes.join(', ')}`;
      if (!touched.some((link) => context.isLinkUsed?.(link) ?? true)) {
        done(null);
        return;
      }
      context.links.impose(touched, rule, (lift) =>
        done({
          targets: nodes,
          summary: `${where}: ${trouble.describe(rule)}`,
          evidence: { links: touched.length },
          heal: (healed) => lift((seen) => healed({ evidence: { ...seen }, tookEffect: trouble.proves(seen) })),
        }),
      );
    },
  };
}

/** Links that begin or end at one of the nodes. */
function linksOf(all: readonly NodeId[], nodes: readonly NodeId[]): DirectedLink[] {
  return allLinks(all).filter((link) => nodes.includes(link.from) || nodes.includes(link.to));
}
