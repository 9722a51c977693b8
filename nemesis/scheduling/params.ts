/** Reads and builds the parameters of a scheduled fault, which a spec stores as `asked`. */

import { faultParamsSchema } from '../../history/schemas/faults.ts';
import { keepValidFields } from '../../history/schemas/fields.ts';
import type { FaultParams } from '../../history/trial-records.ts';
import { type Draw, draws } from '../../runtime/draw.ts';
import type { NodeId } from '../../world/world.ts';
import type { Fault } from '../fault.ts';
import type { Hop } from '../faults/chase/hops.ts';
import type { DescribedFault } from '../lookup.ts';
import type { ScheduledFault } from './schedule.ts';

export const paramsOf = ({ asked }: ScheduledFault): FaultParams => keepValidFields(faultParamsSchema, asked);

/** The nodes that a fault may hit, in the order in which it chooses among them. */
export const nodeOrderOf = ({ order, target }: FaultParams): readonly NodeId[] =>
  order ?? (typeof target === 'object' ? target.order : []);

/** The steps of a chase. They were validated with the spec. */
export const hopsOf = (planned: ScheduledFault): Hop[] => (paramsOf(planned).hops ?? []) as Hop[];

export const drawParams = (fault: Fault, draw: Draw, occurrence: number, nodes: readonly NodeId[]): FaultParams =>
  fault.draw(draw, occurrence, nodes) as FaultParams;

/** Draws from the fault's own stream of the seed, as a single trial does. */
export const drawSeedParams = (fault: Fault, seed: number, occurrence: number, nodes: readonly NodeId[]): FaultParams =>
  drawParams(fault, draws(seed, `nemesis.${fault.name}`), occurrence, nodes);

export const canAim = ({ traits: { targeting } }: DescribedFault): boolean =>
  targeting === 'any-nodes' || targeting === 'one-node';

/** Overrides drawn parameters so that the fault hits these nodes. Empty if the fault cannot be aimed. */
export function buildAimParams(
  fault: DescribedFault,
  target: 'one' | 'minority' | 'leader' | 'others' | 'all',
): FaultParams {
  if (!canAim(fault)) return {};
  return fault.traits.messages === 'blocked' ? { shape: target } : { target };
}

/** All parameters of a fault that stops or cuts off the leader. If no node reports that it leads, the first is hit. */
export const buildLeaderOutageParams = (fault: DescribedFault, nodes: readonly NodeId[]): FaultParams => ({
  ...buildAimParams(fault, 'leader'),
  ...(fault.traits.messages === 'blocked' && { mode: 'drop' }),
  order: [...nodes],
});

export function planFault(kind: string, at: number, durationNs: number, params: FaultParams): ScheduledFault {
  return { kind, at, durationNs, asked: params };
}

/** A change to `undefined` removes the parameter. */
export function withParams(
  planned: ScheduledFault,
  changes: { readonly [Name in keyof FaultParams]?: FaultParams[Name] | undefined },
): ScheduledFault {
  const params = Object.entries({ ...(planned.asked as FaultParams), ...changes }).filter(
    ([, value]) => value !== undefined,
  );
  return { ...planned, asked: Object.fromEntries(params) as FaultParams };
}
