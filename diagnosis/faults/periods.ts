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
  /** Set for a restart that has no record of its own (restarts.ts). */
  readonly restart?: {
    /** False if the node had exited by itself. */
    readonly wasKilled: boolean;
    readonly partOf: Pick<FaultRecord, 'index' | 'kind'> | null;
  };
}

/** Whether a crash had stopped the node, and it had not yet started again. A restart may take no time. */
export const isDownAt = ({ targets, startedAt, endedAt }: FaultRecord, node: string, at: number): boolean =>
  targets.includes(node) && (startedAt === at || (startedAt < at && at < (endedAt ?? Infinity)));

export const isStall = ({ kind }: FaultRecord): boolean => kind === 'stall';

/** Nodes that stopped together have different periods if they came back separately. */
export const isSameAttack = (a: FaultPeriod, b: FaultPeriod): boolean =>
  a.index === b.index && a.kind === b.kind && a.strike === b.strike;

/** The stalls of syncs that led up to these faults. */
export const findStallsBefore = (periods: readonly FaultPeriod[], faults: readonly FaultPeriod[]): FaultPeriod[] =>
  periods.filter((period) => isStall(period) && faults.some(({ index }) => index === period.index));
