/**
 * Names faults for a report's sentences, and says which were active at a given time. In a fault's record, `asked` holds
 * its parameters and `bit` says whether it provably took effect.
 */

import { findFaultsDuring, showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { groupBy } from '../../../history/lists.ts';
import type { Json } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { fieldOf, textFieldOf } from '../../json-field.ts';
import { formatDuration } from '../../times.ts';
import { capitalize } from '../../wording.ts';
import { sortNodeNames } from '../nodes/describe.ts';

/** A fault that healed at most this long ago is still mentioned. */
const RECENT_NS = 2e9;

/** Further active faults are only counted. */
const NAMED_MAX = 2;

/** The shapes of partitions whose summary is a clause, not a list of sides. */
const SHAPES_WITHOUT_SIDES: readonly Json[] = ['ring', 'one-way-in', 'one-way-out'];

/**
 * Names a fault by a noun phrase that can follow "the": "partition {n2} | {n1,n3}", "pause of n1", "clock fault (n1 +3
 * s)". A fault period carries its name in `words`.
 */
export const faultNameOf = (fault: FaultRecord & { readonly words?: string }): string =>
  fault.words ?? describeFaultRecord(fault);

export function describeFaultRecord(fault: FaultRecord): string {
  if (fault.kind === 'chase') return 'series of attacks on the leader';
  const summary = truncate(textFieldOf(fault.raw.asked, 'summary') ?? '', 90) || null;
  const kind = truncate(fault.kind, 24);
  const targets = truncate(joinWithAnd(sortNodeNames(fault.targets)), 60);
  if ((fault.kind === 'kill' || fault.kind === 'pause') && targets !== '') return `${kind} of ${targets}`;
  if (fault.kind === 'power' && targets !== '') return `power cut of ${targets}`;
  if (fault.kind === 'stall') return `sync stall of ${targets}`;
  if (fault.kind === 'message-type' && summary !== null) return summary;
  const hasSides =
    fault.kind === 'partition' && !SHAPES_WITHOUT_SIDES.includes(fieldOf(fieldOf(fault.raw.asked, 'drawn'), 'shape'));
  if (summary !== null) return hasSides ? `${kind} ${summary}` : `${kind} fault (${summary})`;
  return targets === '' ? `${kind} fault` : `${kind} of ${targets}`;
}

/**
 * Returns a clause that names the faults active at `at`, such as ", during the partition …". If none was active, names
 * a fault that had just ended, if any. The clause never claims that a fault was the cause.
 */
export function buildFaultClause(faults: readonly FaultRecord[], at: number): string {
  const { active, last } = selectFaultsToMention(faults, at, at);
  if (active.length > 0) return `, during ${listActiveFaults(active)}`;
  return last === undefined ? '' : `, ${formatDuration(at - endOf(last))} after the ${faultNameOf(last)} ended`;
}

/**
 * Like `buildFaultClause`, but for an interval: "The read ran during the partition …." It is a sentence of its own, to
 * make clear which time is meant. `subject` names the operation, and `ending` says how it ended, e.g. "was answered".
 */
export function buildFaultSentence(
  faults: readonly FaultRecord[],
  [from, to]: readonly [number, number],
  subject: string,
  ending: string,
): string {
  const { active, last } = selectFaultsToMention(faults, from, to);
  if (active.length > 0) return `${capitalize(subject)} ran during ${listActiveFaults(active)}.`;
  if (last === undefined) return '';
  return `The ${faultNameOf(last)} had ended ${formatDuration(to - endOf(last))} before ${subject} ${ending}.`;
}

/** The faults that `buildFaultClause` and `buildFaultSentence` name for this time. */
export function findMentionedFaults<Fault extends FaultRecord>(
  faults: readonly Fault[],
  from: number,
  to = from,
): Fault[] {
  const { active, last } = selectFaultsToMention(faults, from, to);
  return last === undefined ? groupPeriodsByFault(active).slice(0, NAMED_MAX).flat() : [last];
}

/**
 * Chooses the first of these that exists:
 * 1. The faults that were active in from..to, except those that showed no effect.
 * 2. The last effective fault to end, however long ago, if any fault was active or had ended within RECENT_NS.
 * 3. The active faults that showed no effect.
 */
function selectFaultsToMention<Fault extends FaultRecord>(
  faults: readonly Fault[],
  from: number,
  to: number,
): { readonly active: readonly Fault[]; readonly last?: Fault } {
  const active = findFaultsDuring(faults, from, to);
  const effective = active.filter((fault) => !showsNoEffect(fault));
  if (effective.length > 0) return { active: effective };
  const ended = faults.filter((fault) => endOf(fault) <= to).sort((a, b) => endOf(b) - endOf(a));
  const last = ended.find(({ tookEffect }) => tookEffect);
  const isAnyNear = active.length > 0 || ended.some((fault) => to - endOf(fault) <= RECENT_NS);
  return last !== undefined && isAnyNear ? { active: [], last } : { active };
}

const endOf = ({ endedAt }: FaultRecord): number => endedAt ?? Number.POSITIVE_INFINITY;

/** Groups the periods of one kill, whose nodes come back at different times. */
function groupPeriodsByFault<Fault extends FaultRecord>(periods: readonly Fault[]): Fault[][] {
  return [...groupBy(periods, ({ index, kind }) => `${index} ${kind}`).values()].flatMap((group) =>
    group[0]?.kind === 'partition' ? group.map((period) => [period]) : [group],
  );
}

/** Lists faults, e.g. "the kill of n1, the pause of n2 and 1 other fault". */
export function listActiveFaults(periods: readonly FaultRecord[]): string {
  const groups = groupPeriodsByFault(periods);
  const names = groups.slice(0, NAMED_MAX).map((group) => {
    const first = group[0] as FaultRecord;
    const targets = [...new Set(group.flatMap((period) => period.targets))];
    const name = group.length === 1 ? faultNameOf(first) : describeFaultRecord({ ...first, targets });
    return `the ${name}${showsNoEffect(first) ? ' (which shows no effect)' : ''}`;
  });
  const distinct = [...new Set(names)];
  const others = groups.length - distinct.length;
  return joinWithAnd(others > 0 ? [...distinct, pluralize(others, 'other fault')] : distinct);
}
