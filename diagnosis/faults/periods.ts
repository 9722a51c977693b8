/** A time in which a fault really acted on some nodes. find-periods.ts derives these from the record. */

import type { Strike } from '../../history/strikes.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { FaultTraits } from '../../nemesis/traits.ts';

/** A period keeps the `index` of its fault. For a strike, `kind` is what the strike did, such as "kill". */
export interface FaultPeriod extends FaultRecord {
  readonly traits: FaultTraits;
  readonly strike?: Strike;
  /** For a strike that cut links: the nodes that were not on the leader's side. */
  readonly otherSide?: readonly string[];
}

export const isStall = ({ kind }: FaultRecord): boolean => kind === 'stall';

/** Nodes that stopped together have different periods if they came back separately. */
export const isSameAttack = (a: FaultPeriod, b: FaultPeriod): boolean =>
  a.index === b.index && a.kind === b.kind && a.strike === b.strike;
