/** Works out which nodes could reach each other at a given time, using a partition's recorded evidence. */

import type { Json } from '../../history/operation.ts';
import { parsePartitionSides } from '../../history/reasons/legacy-sentences.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { fieldOf } from '../../reports/json-field.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { showsNoEffect } from '../faults/nearby.ts';
import { faultPeriodsOf } from '../faults/periods.ts';
import { groupOf } from './groups.ts';

/** A partition that splits all nodes into groups that cannot reach each other. */
export interface PartitionSides {
  readonly fault: FaultRecord;
  readonly sides: readonly (readonly string[])[];
}

/** Null if no partition was active, if two overlap, or if the cut links do not split the nodes cleanly. */
export function findPartitionAt(data: TrialData, at: number): PartitionSides | null {
  const active = faultPeriodsOf(data).filter(
    (fault) => fault.kind === 'partition' && fault.startedAt <= at && (fault.endedAt === null || at <= fault.endedAt),
  );
  const fault = active[0];
  if (fault === undefined || active.length > 1 || showsNoEffect(fault)) return null;
  const sides = findPartitionSides(fault, data.trial.nodes);
  return sides === null ? null : { fault, sides };
}

/** Null if the cut links do not split the nodes cleanly. */
export function findPartitionSides(fault: FaultRecord, nodes: readonly string[]): PartitionSides['sides'] | null {
  const links = blockedLinksOf(fault.raw.effect);
  return links === null ? parseRequestedSides(fault, nodes) : deriveSidesFromLinks(links, nodes);
}

/** The directed links that were blocked when the partition began, written as "n1>n2". */
export function blockedLinksOf(effect: Json): readonly string[] | null {
  const initialEvidence = fieldOf(effect, 'atBegin') ?? effect;
  const links = fieldOf(initialEvidence, 'blockedLinks');
  return Array.isArray(links) ? links.filter((link) => typeof link === 'string') : null;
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

/**
 * Falls back to the requested sides when the evidence names no links. The evidence must still show dropped messages.
 */
function parseRequestedSides(fault: FaultRecord, nodes: readonly string[]): readonly (readonly string[])[] | null {
  const {
    raw: { asked: parameters },
    raw: { effect: evidence },
    tookEffect,
  } = fault;
  const sides = parsePartitionSides(fieldOf(parameters, 'summary'));
  const dropped = fieldOf(fieldOf(evidence, 'whileItLasted') ?? evidence, 'dropped');
  if (!tookEffect || typeof dropped !== 'number' || dropped === 0) return null;
  return sides?.flat().sort().join() === [...nodes].sort().join() ? sides : null;
}

/** How much of the cluster is on one side of a partition, such as 2 of 4 voters. */
export interface SideShare {
  readonly size: number;
  readonly total: number;
  readonly unit: 'voters' | 'nodes';
  readonly isMajority: boolean;
}

/** Counts against the voter list last reported on that side, or else against the replication group of `node`. */
export function measureSide(data: TrialData, side: readonly string[], at: number, node = side[0] ?? ''): SideShare {
  let voters: readonly string[] | null = null;
  let reportedAt = Number.NEGATIVE_INFINITY;
  for (const event of data.nodeEvents) {
    if (event.at > at || event.at < reportedAt || event.kind !== 'status' || !side.includes(event.node)) continue;
    const list = fieldOf(event.detail, 'voters');
    if (!Array.isArray(list) || list.length === 0 || !list.every((name) => typeof name === 'string')) continue;
    voters = list as readonly string[];
    reportedAt = event.at;
  }
  const members = voters ?? groupOf(data, node);
  const size = side.filter((name) => members.includes(name)).length;
  return {
    size,
    total: members.length,
    unit: voters === null ? 'nodes' : 'voters',
    isMajority: 2 * size > members.length,
  };
}
