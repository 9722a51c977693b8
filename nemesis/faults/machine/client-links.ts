/**
 * Faults between clients and nodes: delayed requests and lost replies. They expose a client library that retries a
 * request which has taken effect, or still will.
 */

import { z } from 'zod';
import { between } from '../../../runtime/draw.ts';
import type { ClientLinkFault } from '../../../world/system-faults.ts';
import type { NodeId } from '../../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../../fault.ts';
import { drawTarget, type FaultTarget, resolveTargets, targetSchema } from '../../targets/targets.ts';
import { NO_TRAITS } from '../../traits.ts';

/** Each key selects an independent seeded random number. Keys 0 and 1 are reserved for the target. */
const DRAW_KEY = { share: 2, delay: 3 } as const;

const schema = targetSchema.extend({ sharePpm: z.number().int().min(0).max(1_000_000) });
const lateSchema = schema.extend({ delayMs: z.number().int().min(1).max(600_000) });

/** Clients may all use one node, so every second occurrence covers all nodes. */
const targetKindsFor = (occurrence: number): FaultTarget['target'][] =>
  occurrence % 2 === 0 ? ['all'] : ['one', 'leader'];

export const lateRequest: Fault = {
  name: 'late-request',
  summary: 'some requests reach their node up to 2.5 s late, even after the client has given up',
  traits: NO_TRAITS,
  needs: ['clients'],
  uses: 'client-proxy',
  paramsSchema: lateSchema,
  draw: (draw, occurrence, nodes) => ({
    ...drawTarget(draw, occurrence, nodes, targetKindsFor(occurrence)),
    sharePpm: between(draw(occurrence, DRAW_KEY.share), 1, 10) * 10_000,
    delayMs: between(draw(occurrence, DRAW_KEY.delay), 100, 2500),
  }),
  begin(context, params, done) {
    const { sharePpm, delayMs, ...target } = lateSchema.parse(params);
    const describe = (nodes: string): string => `requests to ${nodes} ${delayMs} ms late`;
    done(beginOnTarget(context, target, { kind: 'late-request', sharePpm, delayMs }, describe));
  },
};

export const lostReply: Fault = {
  name: 'lost-reply',
  summary: 'some connections break after the node has acted, before its reply reaches the client',
  traits: NO_TRAITS,
  needs: ['clients'],
  uses: 'client-proxy',
  paramsSchema: schema,
  draw: (draw, occurrence, nodes) => ({
    ...drawTarget(draw, occurrence, nodes, targetKindsFor(occurrence)),
    sharePpm: between(draw(occurrence, DRAW_KEY.share), 5, 20) * 10_000,
  }),
  begin(context, params, done) {
    const { sharePpm, ...target } = schema.parse(params);
    done(beginOnTarget(context, target, { kind: 'lost-reply', sharePpm }, (nodes) => `replies from ${nodes} lost`));
  },
};

function beginOnTarget(
  context: NemesisContext,
  target: FaultTarget,
  fault: ClientLinkFault,
  describe: (nodes: string) => string,
): ActiveFault | null {
  const nodes = resolveTargets(context, target);
  return injectClientFault(context, nodes, fault, `${fault.sharePpm / 10_000} % of ${describe(nodes.join(', '))}`);
}

export function injectClientFault(
  { clientLinks }: NemesisContext,
  nodes: readonly NodeId[],
  fault: ClientLinkFault,
  summary: string,
): ActiveFault | null {
  if (nodes.length === 0 || clientLinks === undefined) return null;
  const end = clientLinks.inject(nodes, fault);
  return {
    targets: nodes,
    summary,
    evidence: {},
    heal(onHealed) {
      const noEffect = 'no traffic passed through the addresses that client() was given';
      end((hits) => onHealed({ evidence: hits > 0 ? { hits } : { hits, noEffect }, tookEffect: hits > 0 }));
    },
  };
}
