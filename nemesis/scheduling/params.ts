/** Reads and builds the parameters of a scheduled fault, which a spec stores as `asked`. */

import { faultParamsSchema } from '../../history/schemas/faults.ts';
import { keepValidFields } from '../../history/schemas/fields.ts';
import type { FaultParams } from '../../history/trial-records.ts';
import type { Draw } from '../../seed/draw.ts';
import type { NodeId } from '../../world/world.ts';
import type { Fault } from '../fault.ts';
import type { Hop } from '../faults/chase/hops.ts';
import type { ScheduledFault } from './schedule.ts';

export const paramsOf = ({ asked }: ScheduledFault): FaultParams => keepValidFields(faultParamsSchema, asked);

/** The steps of a chase. They were validated with the spec. */
export const hopsOf = (planned: ScheduledFault): Hop[] => (paramsOf(planned).hops ?? []) as Hop[];

export const drawParams = (fault: Fault, draw: Draw, occurrence: number, nodes: readonly NodeId[]): FaultParams =>
  fault.draw(draw, occurrence, nodes) as FaultParams;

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
