/** Names faults, and says which were active at a time. */

import { groupBy } from '../../../history/lists.ts';
import type { Json } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { field, textField } from '../../json-field.ts';
import { duration } from '../../times.ts';
import { capital, listed, plural, shortened } from '../../wording.ts';
import { inOrder } from '../nodes/timeline.ts';

/** A fault that healed at most this long ago is still mentioned. */
const RECENT_NS = 2e9;

/** Further active faults are only counted. */
const NAMED_MAX = 2;

/** The shapes of partitions whose summary is a clause, not a list of sides. */
const SIDELESS: readonly Json[] = ['ring', 'one-way-in', 'one-way-out'];

/**
 * A fault as a noun phrase that can follow "the": "partition {n2} | {n1,n3}", "pause of n1", "clock fault (n1 +3 s)".
 */
export const faultWords = (fault: FaultRecord & { readonly words?: string }): string => fault.words ?? wordsOf(fault);

export function wordsOf(fault: FaultRecord): string {
  if (fault.kind === 'chase') return 'series of attacks on the leader';
  const summary = shortened(textField(fault.asked, 'summary') ?? '', 90) || null;
  const kind = shortened(fault.kind, 24);
  const targets = shortened(listed(inOrder(fault.targets)), 60);
  if ((fault.kind === 'kill' || fault.kind === 'pause') && targets !== '') return `${kind} of ${targets}`;
  if (fault.kind === 'power' && targets !== '') return `power cut of ${targets}`;
  const hasSides = fault.kind === 'partition' && !SIDELESS.includes(field(field(fault.asked, 'drawn'), 'shape'));
  if (summary !== null) return hasSides ? `${kind} ${summary}` : `${kind} fault (${summary})`;
  return targets === '' ? `${kind} fault` : `${kind} of ${targets}`;
}

/** Whether a fault ended without evidence of any effect. An active fault has no final evidence yet. */
export function showsNoEffect(fault: Pick<FaultRecord, 'bit' | 'endedAt'>): boolean {
  return !fault.bit && fault.endedAt !== null;
}

/** Faults active at any time in from..to. Those that showed no effect come last. */
export function faultsDuring<Fault extends FaultRecord>(
  faults: readonly Fault[],
  from: number,
  to: number,
): readonly Fault[] {
  const active = faults.filter((fault) => fault.startedAt <= to && (fault.endedAt === null || fault.endedAt >= from));
  return [...active.filter((fault) => !showsNoEffect(fault)), ...active.filter(showsNoEffect)];
}

/**
 * Returns a clause that names the faults active at `at`, such as ", during the partition …". If none was active, names
 * a fault that had just ended, if any. The clause never claims that a fault was the cause.
 */
export function faultClause(faults: readonly FaultRecord[], at: number): string {
  const { active, last } = faultsToName(faults, at, at);
  if (active.length > 0) return `, during ${activeWords(active)}`;
  return last === undefined ? '' : `, ${duration(at - endOf(last))} after the ${faultWords(last)} ended`;
}

/**
 * Like `faultClause`, but for an interval: "The read ran during the partition …." It is a sentence of its own, to make
 * clear which time is meant. `what` names the operation, and `over` says how it ended, e.g. "was answered".
 */
export function faultSentence(
  faults: readonly FaultRecord[],
  [from, to]: readonly [number, number],
  what: string,
  over: string,
): string {
  const { active, last } = faultsToName(faults, from, to);
  if (active.length > 0) return `${capital(what)} ran during ${activeWords(active)}.`;
  if (last === undefined) return '';
  return `The ${faultWords(last)} had ended ${duration(to - endOf(last))} before ${what} ${over}.`;
}

/** The faults that `faultClause` and `faultSentence` name for this time. */
export function namedFaults<Fault extends FaultRecord>(faults: readonly Fault[], from: number, to = from): Fault[] {
  const { active, last } = faultsToName(faults, from, to);
  return last === undefined ? sharingAName(active).slice(0, NAMED_MAX).flat() : [last];
}

/**
 * The faults active in from..to, or else the last that ended. Faults without effect give way to one that had an effect,
 * however long ago.
 */
function faultsToName<Fault extends FaultRecord>(
  faults: readonly Fault[],
  from: number,
  to: number,
): { readonly active: readonly Fault[]; readonly last?: Fault } {
  const active = faultsDuring(faults, from, to);
  const effective = active.filter((fault) => !showsNoEffect(fault));
  if (effective.length > 0) return { active: effective };
  const ended = faults.filter((fault) => endOf(fault) <= to).sort((a, b) => endOf(b) - endOf(a));
  const last = ended.find(({ bit }) => bit);
  const isAnyNear = active.length > 0 || ended.some((fault) => to - endOf(fault) <= RECENT_NS);
  return last !== undefined && isAnyNear ? { active: [], last } : { active };
}

const endOf = ({ endedAt }: FaultRecord): number => endedAt ?? Number.POSITIVE_INFINITY;

/** Groups the periods of one kill, whose nodes come back at different times. */
function sharingAName<Fault extends FaultRecord>(periods: readonly Fault[]): Fault[][] {
  return [...groupBy(periods, ({ index, kind }) => `${index} ${kind}`).values()].flatMap((group) =>
    group[0]?.kind === 'partition' ? group.map((one) => [one]) : [group],
  );
}

/** Lists faults, e.g. "the kill of n1, the pause of n2 and 1 other fault". */
function activeWords(periods: readonly FaultRecord[]): string {
  const groups = sharingAName(periods);
  const words = groups.slice(0, NAMED_MAX).map((group) => {
    const first = group[0] as FaultRecord;
    const targets = [...new Set(group.flatMap((one) => one.targets))];
    const name = group.length === 1 ? faultWords(first) : wordsOf({ ...first, targets });
    return `the ${name}${showsNoEffect(first) ? ' (which shows no effect)' : ''}`;
  });
  if (groups.length > NAMED_MAX) words.push(plural(groups.length - NAMED_MAX, 'other fault'));
  return listed(words);
}
