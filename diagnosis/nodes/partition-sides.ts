/** Works out which nodes could reach each other at a given time, using a partition's recorded evidence. */

import type { FaultRecord } from '../../history/trial-records.ts';
import { blocksLinks } from '../../nemesis/lookup.ts';
import { diagnose } from '../diagnose.ts';
import { showsNoEffect } from '../faults/nearby.ts';
import type { TrialRecord } from '../record.ts';
import { groupOf } from './groups.ts';

/** A partition that splits all nodes into groups that cannot reach each other. */
export interface PartitionSides {
  readonly fault: FaultRecord;
  readonly sides: readonly (readonly string[])[];
}

/** Null if no partition was active, if two overlap, or if the cut links do not split the nodes cleanly. */
export function findPartitionAt(record: TrialRecord, at: number): PartitionSides | null {
  const active = diagnose(record).periods.filter(
    (fault) => blocksLinks(fault) && fault.startedAt <= at && (fault.endedAt === null || at <= fault.endedAt),
  );
  const fault = active[0];
  if (fault === undefined || active.length > 1 || showsNoEffect(fault)) return null;
  const sides = findPartitionSides(fault, record.trial.nodes);
  return sides === null ? null : { fault, sides };
}

/** Null if the cut links do not split the nodes cleanly. */
export function findPartitionSides(fault: FaultRecord, nodes: readonly string[]): PartitionSides['sides'] | null {
  const links = fault.evidence.blockedLinks;
  return links === undefined ? null : deriveSidesFromLinks(links, nodes);
}

/**
 * Derives the sides from the blocked links. Returns null unless exactly the links between sides are blocked, in both
 * directions.
 */
function deriveSidesFromLinks(
  links: readonly string[],
  nodes: readonly string[],
): readonly (readonly string[])[] | null {
  const blocked = new Set(links);
  const isBlocked = (a: string, b: string): boolean => blocked.has(`${a}>${b}`);
  const sides: string[][] = [];
  for (const node of nodes) {
    const side = sides.find((candidate) => !isBlocked(candidate[0] as string, node));
    if (side === undefined) sides.push([node]);
    else side.push(node);
  }
  const sideOf = new Map(sides.flatMap((side, i) => side.map((node) => [node, i] as const)));
  const isCleanSplit = nodes.every((a) =>
    nodes.every((b) => a === b || isBlocked(a, b) === (sideOf.get(a) !== sideOf.get(b))),
  );
  return isCleanSplit && sides.length > 1 ? sides : null;
}

/** How much of the cluster is on one side of a partition, such as 2 of 4 voters. */
export interface SideShare {
  readonly size: number;
  readonly total: number;
  readonly unit: 'voters' | 'nodes';
  readonly isMajority: boolean;
}

/** Counts against the voter list last reported on that side, or else against the replication group of `node`. */
export function measureSide(record: TrialRecord, side: readonly string[], at: number, node = side[0] ?? ''): SideShare {
  let voters: readonly string[] | null = null;
  let reportedAt = Number.NEGATIVE_INFINITY;
  for (const event of record.nodeEvents) {
    if (event.at > at || event.at < reportedAt || event.kind !== 'status' || !side.includes(event.node)) continue;
    if (!event.detail?.voters?.length) continue;
    voters = event.detail.voters;
    reportedAt = event.at;
  }
  const members = voters ?? groupOf(record, node);
  const size = side.filter((name) => members.includes(name)).length;
  return {
    size,
    total: members.length,
    unit: voters === null ? 'nodes' : 'voters',
    isMajority: 2 * size > members.length,
  };
}
