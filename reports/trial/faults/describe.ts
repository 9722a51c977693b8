/** Names faults for a report's sentences. No sentence claims that a fault was the cause. */

import { groupPeriodsByFault } from '../../../diagnosis/faults/nearby.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import { isStall } from '../../../diagnosis/faults/periods.ts';
import type { Strike } from '../../../history/strikes.ts';
import { joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { formatTime, formatTimeRange, type TimeScale } from '../../times.ts';
import { formatNodeList, sortNodeNames } from '../nodes/describe.ts';

/** Further faults are only counted. */
export const NAMED_FAULTS_MAX = 2;

/** The shapes of partitions whose summary is a clause, not a list of sides. */
const SHAPES_WITHOUT_SIDES: readonly unknown[] = ['ring', 'one-way-in', 'one-way-out'];

/** Enough for the sides of a partition of seven pods. */
const SUMMARY_CHARACTERS_MAX = 240;

/** A noun phrase that can follow "the": "partition {n2} | {n1,n3}", "pause of n1", "clock fault (n1 +3 s)". */
export function faultNameOf(period: FaultPeriod): string {
  const { traits, strike, otherSide } = period;
  if (strike && otherSide) return nameLinkStrike(strike, sortNodeNames(otherSide));
  if (traits.strikesRepeatedly) return 'series of attacks on the leader';
  const summary = truncate(period.facts.summary ?? '', SUMMARY_CHARACTERS_MAX);
  const kind = traits.messages === 'blocked' ? 'partition' : truncate(period.kind, 24);
  const targets = formatNodeList(sortNodeNames(period.targets));
  if (traits.words !== null && targets !== '') return `${traits.words.noun} of ${targets}${explainRestart(period)}`;
  if (isStall(period)) return `sync stall of ${targets}`;
  if (summary === '') return targets === '' ? `${kind} fault` : `${kind} of ${targets}`;
  if (traits.messages === 'filtered') return summary;
  const hasSides = traits.messages === 'blocked' && !SHAPES_WITHOUT_SIDES.includes(period.params.shape);
  return hasSides ? `${kind} ${summary}` : `${kind} fault (${summary})`;
}

/** "the kill of n1 and its restart". */
export const describeCrashAndRestart = (crash: FaultPeriod): string =>
  `the ${faultNameOf(crash)}${crash.restart ? '' : ` and ${crash.targets.length === 1 ? 'its' : 'their'} restart`}`;

/** Why Ordeal restarted the nodes: " (part of the disk fault)". Empty for any other period. */
export function explainRestart({ restart }: FaultPeriod): string {
  if (restart === undefined) return '';
  const fault = restart.partOf && `the ${truncate(restart.partOf.kind, 24)} fault`;
  if (!restart.wasKilled) return fault ? ` (which had exited in ${fault})` : ' (which had exited)';
  return fault ? ` (part of ${fault})` : ' (by Ordeal)';
}

const nameLinkStrike = ({ strike, node, side = [node] }: Strike, others: readonly string[]): string =>
  ({
    deafen: `cut of all links to ${node}`,
    mute: `cut of all links from ${node}`,
    narrow: `cut of ${node} from ${joinWithAnd(others)}`,
  })[strike] ?? `partition {${sortNodeNames(side)}} | {${others}}`;

export const formatPeriod = ({ startedAt, endedAt }: FaultPeriod, scale: TimeScale): string =>
  endedAt === null ? `from ${formatTime(startedAt, scale)} to the end` : formatTimeRange(startedAt, endedAt, scale);

/** Lists faults, e.g. "the kill of n1, the pause of n2 and 1 other fault". */
export function listFaults(periods: readonly FaultPeriod[]): string {
  const groups = groupPeriodsByFault(periods);
  const names = groups.slice(0, NAMED_FAULTS_MAX).map((group) => {
    const first = group[0] as FaultPeriod;
    const targets = [...new Set(group.flatMap((period) => period.targets))];
    if (first.params.shape === 'ring') return 'the ring partition';
    const summary = first.facts.briefSummary ?? first.facts.summary ?? '';
    return `the ${faultNameOf({ ...first, targets, facts: { ...first.facts, summary } })}`;
  });
  const distinct = [...new Set(names)];
  const others = groups.length - distinct.length;
  return joinWithAnd(others > 0 ? [...distinct, pluralize(others, 'other fault')] : distinct);
}
