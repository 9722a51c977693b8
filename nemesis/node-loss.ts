/**
 * Shared by the wipe and flip faults. Kills a voter, damages its disk, and restarts it under the same name, as a naive
 * operator would. A correct replica detects the damage and refuses to start. The node is then lost, and healing
 * replaces it with a spare through a membership change, or removes it if there is no spare. Only one node is lost at a
 * time, and only while a majority remains (see lost-nodes.ts). A replica that serves again stays a member.
 */

import type { z } from 'zod';
import type { Json } from '../history/operation.ts';
import type { Draw } from '../seed/draw.ts';
import type { Capability } from '../world/capabilities.ts';
import { type Evidence, type NodeId, requireControl, type World } from '../world/world.ts';
import type { Fault, NemesisContext } from './fault.ts';
import { drawTarget, resolveTargets, targetSchema, votersNow } from './targets/targets.ts';
import { changeVoters, group } from './targets/voters.ts';

interface NodeLoss<Harm extends { readonly [name: string]: Json }> {
  readonly name: string;
  readonly summary: string;
  readonly needs: Capability;
  /** Parameters of the disk damage. Components 0 and 1 of the draw are reserved for the target. */
  draw(draw: Draw, which: number): Harm;
  readonly parameters: z.ZodType<Harm>;
  /** Damages the disk of a node that is down. */
  harm(world: World, node: NodeId, parameters: Harm, done: (evidence: Evidence) => void): void;
  /** Whether the evidence from `harm` shows damage. */
  proves(evidence: Evidence): boolean;
  readonly what: string;
}

const REPLACE_TIMEOUT_NS = 15_000_000_000;

export function nodeLoss<Harm extends { readonly [name: string]: Json }>(loss: NodeLoss<Harm>): Fault {
  const schema = targetSchema.and(loss.parameters);
  return {
    name: loss.name,
    summary: loss.summary,
    needs: ['kill', 'membership', loss.needs],
    asked: schema,
    draw: (draw, which, nodes) => ({
      ...drawTarget(draw, which, nodes, ['one', 'leader']),
      ...loss.draw(draw, which),
    }),
    begin(context, asked, done) {
      const { world, lostNodes } = context;
      const { target, order, ...rest } = schema.parse(asked);
      const voters = lostNodes.votersToSpare(context);
      const [node] = voters === null ? [] : resolveTargets(context, { target, order });
      if (node === undefined || !lostNodes.begin()) {
        done(null);
        return;
      }
      requireControl(world, 'crashes').kill(node, (killed) =>
        loss.harm(world, node, rest as unknown as Harm, (harmed) =>
          requireControl(world, 'crashes').restart(node, (restarted) => {
            const serves = restarted.served === true || restarted.serving === true;
            if (!serves) lostNodes.lost.add(node);
            done({
              targets: [node],
              summary: `${node} ${loss.what}, and ${serves ? 'serves again' : 'refuses to start'}`,
              evidence: { killed, harmed, restarted, refused: !serves },
              heal: (healed) =>
                replace(context, node, (replaced) => {
                  lostNodes.end(replaced.settled === true);
                  healed({ evidence: replaced, tookEffect: loss.proves(harmed) });
                }),
            });
          }),
        ),
      );
    },
  };
}

/** Replaces a lost node with a healthy one, if the lost node is still a voter. */
export function replace(context: NemesisContext, node: NodeId, done: (evidence: Evidence) => void): void {
  const { world, lostNodes } = context;
  const voters = votersNow(context);
  if (!lostNodes.lost.has(node)) {
    done({ replaced: false, settled: true, note: 'it is back' });
    return;
  }
  if (voters.length > 0 && !voters.includes(node)) {
    done({ replaced: false, settled: true, note: 'it is no longer a voter' });
    return;
  }
  // With no known leader the voters are unknown, so ask the next leader for the expected membership.
  const before = voters.length > 0 ? voters : lostNodes.restored(world, context.founders);
  const kept = before.filter((voter) => voter !== node);
  const heir = lostNodes.replacement(world, before);
  const wanted = heir === null ? kept : [...kept, heir];
  changeVoters(context, wanted, REPLACE_TIMEOUT_NS, (answer) =>
    done({
      replaced: answer.accepted,
      settled: answer.accepted,
      by: heir,
      voters: group(wanted),
      answer: answer.message,
    }),
  );
}
