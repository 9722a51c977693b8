/**
 * Faults between clients and nodes. They expose a client library that repeats a request which has taken effect, or
 * still will.
 */

import { z } from 'zod';
import { between } from '../../../seed/draw.ts';
import type { ClientLinkFault } from '../../../world/system-faults.ts';
import type { NodeId } from '../../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../../fault.ts';
import { drawTarget, resolveTargets, type Target, targetSchema } from '../../targets/targets.ts';

const schema = targetSchema.extend({ sharePpm: z.number().int().min(0).max(1_000_000) });
const lateSchema = schema.extend({ delayMs: z.number().int().min(1).max(600_000) });

/** Clients may all use one node, so every other fault covers all nodes. */
const targetsOf = (which: number): Target['target'][] => (which % 2 === 0 ? ['all'] : ['one', 'leader']);

export const lateRequest: Fault = {
  name: 'late-request',
  summary: 'some requests reach their node up to 2.5 s late, even after the client has given up',
  needs: ['clients'],
  uses: 'client-proxy',
  asked: lateSchema,
  draw: (draw, which, nodes) => ({
    ...drawTarget(draw, which, nodes, targetsOf(which)),
    sharePpm: between(draw(which, 2), 1, 10) * 10_000,
    delayMs: between(draw(which, 3), 100, 2500),
  }),
  begin(context, asked, done) {
    const { sharePpm, delayMs, ...target } = lateSchema.parse(asked);
    const words = (nodes: string): string => `requests to ${nodes} ${delayMs} ms late`;
    done(begin(context, target, { kind: 'late-request', sharePpm, delayMs }, words));
  },
};

export const lostReply: Fault = {
  name: 'lost-reply',
  summary: 'some connections break after the node has acted, before its reply reaches the client',
  needs: ['clients'],
  uses: 'client-proxy',
  asked: schema,
  draw: (draw, which, nodes) => ({
    ...drawTarget(draw, which, nodes, targetsOf(which)),
    sharePpm: between(draw(which, 2), 5, 20) * 10_000,
  }),
  begin(context, asked, done) {
    const { sharePpm, ...target } = schema.parse(asked);
    done(begin(context, target, { kind: 'lost-reply', sharePpm }, (nodes) => `replies from ${nodes} lost`));
  },
};

function begin(
  context: NemesisContext,
  target: Target,
  trouble: ClientLinkFault,
  words: (nodes: string) => string,
): ActiveFault | null {
  const nodes = resolveTargets(context, target);
  return troubleClients(context, nodes, trouble, `${trouble.sharePpm / 10_000} % of ${words(nodes.join(', '))}`);
}

export function troubleClients(
  { clientLinks }: NemesisContext,
  nodes: readonly NodeId[],
  trouble: ClientLinkFault,
  summary: string,
): ActiveFault | null {
  if (nodes.length === 0 || clientLinks === undefined) return null;
  const end = clientLinks.inject(nodes, trouble);
  return {
    targets: nodes,
    summary,
    evidence: {},
    heal(healed) {
      const noEffect = 'no traffic passed through the addresses that client() was given';
      end((hits) => healed({ evidence: hits > 0 ? { hits } : { hits, noEffect }, tookEffect: hits > 0 }));
    },
  };
}
