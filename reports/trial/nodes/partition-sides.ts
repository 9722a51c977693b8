/** Works out which nodes could reach each other at a given time, using a partition's recorded evidence. */

import type { Json } from '../../../history/operation.ts';
import { parsePartitionSides } from '../../../history/reasons/legacy-sentences.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { field } from '../../json-field.ts';
import { showsNoEffect } from '../faults/describe.ts';
import { faultPeriodsOf } from '../faults/periods.ts';
import type { TrialData } from '../trial-data.ts';
import { groupOf } from './groups.ts';

/** A partition that splits all nodes into groups that cannot reach each other. */
export interface Sides {
  readonly fault: FaultRecord;
  readonly sides: readonly (readonly string[])[];
}

/** Null if no partition was active, if two overlap, or if the cut links do not split the nodes cleanly. */
export function sidesAt(data: TrialData, at: number): Sides | null {
  const active = faultPeriodsOf(data).filter(
    (fault) => fault.kind === 'partition' && fault.startedAt <= at && (fault.endedAt === null || at <= fault.endedAt),
  );
  const fault = active[0];
  if (fault === undefined || active.length > 1 || showsNoEffect(fault)) return null;
  const { nodes } = data.trial;
  const links = blockedLinks(fault.effect);
  const sides = links === null ? sidesAsked(fault, nodes) : sidesOfLinks(links, nodes);
  return sides === null ? null : { fault, sides };
}

function blockedLinks(effect: Json): readonly string[] | null {
  const begin = field(effect, 'atBegin') ?? effect;
  const links = field(begin, 'blockedLinks');
  return Array.isArray(links) ? links.filter((link) => typeof link === 'string') : null;
}

/**
 * Derives the sides from the blocked links. Returns null unless exactly the links between sides are blocked, in both
 * directions.
 */
function sidesOfLinks(links: readonly string[], nodes: readonly string[]): readonly (readonly string[])[] | null {
  const blocked = new Set(links);
  const cut = (a: string, b: string): boolean => blocked.has(`${a}>${b}`);
  const sides: string[][] = [];
  for (const node of nodes) {
    const side = sides.find((one) => !cut(one[0] as string, node));
    if (side === undefined) sides.push([node]);
    else side.push(node);
  }
  const sideOf = new Map(sides.flatMap((side, i) => side.map((node) => [node, i] as const)));
  const clean = nodes.every((a) => nodes.every((b) => a === b || cut(a, b) === (sideOf.get(a) !== sideOf.get(b))));
  return clean && sides.length > 1 ? sides : null;
}

/**
 * Falls back to the requested sides when the evidence names no links. The evidence must still show dropped messages.
 */
function sidesAsked(fault: FaultRecord, nodes: readonly string[]): readonly (readonly string[])[] | null {
  const sides = parsePartitionSides(field(fault.asked, 'summary'));
  const counted = field(field(fault.effect, 'whileItLasted') ?? fault.effect, 'dropped');
  if (!fault.bit || typeof counted !== 'number' || counted === 0) return null;
  return sides?.flat().sort().join() === [...nodes].sort().join() ? sides : null;
}

/**
 * The size of one side, e.g. "2 of 4 voters". Uses the voter list last reported on that side, or else the nodes of the
 * group of `node`.
 */
export interface Share {
  readonly has: number;
  readonly of: number;
  readonly unit: 'voters' | 'nodes';
  readonly majority: boolean;
}

export function shareOf(data: TrialData, side: readonly string[], at: number, node = side[0] ?? ''): Share {
  let voters: readonly string[] | null = null;
  let told = Number.NEGATIVE_INFINITY;
  for (const event of data.nodeEvents) {
    if (event.at > at || event.at < told || event.kind !== 'status' || !side.includes(event.node)) continue;
    const list = field(event.detail, 'voters');
    if (!Array.isArray(list) || list.length === 0 || !list.every((one) => typeof one === 'string')) continue;
    voters = list as readonly string[];
    told = event.at;
  }
  const all = voters ?? groupOf(data, node);
  const has = side.filter((one) => all.includes(one)).length;
  return { has, of: all.length, unit: voters === null ? 'nodes' : 'voters', majority: 2 * has > all.length };
}
