/** States a nightly run's verdict. It counts distinct failures, however many items or replays showed each. */

import { isCarried, type NightlyItem, type NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { joinWithAnd, pluralize } from '../../runtime/text.ts';
import { describeFailure } from './failure-text.ts';
import { describeOmittedItems } from './gaps.ts';
import { selectCountedItems } from './outcome.ts';
import { describeTestedSystems } from './systems.ts';

const NAMED_MAX = 3;

/** One sentence: "Nightly run of 2026-11-21 on etcd: 1 violation (Stale read) and 1 expected failure." */
export function formatNightlyHeadline(run: NightlyRun): string {
  const systems = describeTestedSystems(run);
  const subject = [
    run.interrupted ? 'Interrupted nightly run' : run.endedAt === null ? 'Unfinished nightly run' : 'Nightly run',
    `of ${run.date}`,
    run.shard && `(shard ${run.shard.index} of ${run.shard.count})`,
    systems && `on ${systems}`,
  ];
  return `${subject.filter(Boolean).join(' ')}: ${describeResult(run)}.`;
}

/** The headline and what did not run, for JSON and JUnit, whose readers may show nothing else. */
export function describeNightlyRun(run: NightlyRun): string {
  const omitted = describeOmittedItems(run);
  return formatNightlyHeadline(run) + (omitted.length === 0 ? '' : ` Not tested: ${omitted.join('; ')}.`);
}

function describeResult(run: NightlyRun): string {
  const { items } = run;
  if (items.length === 0) return 'there was nothing to run';
  const groups = [...Map.groupBy(selectCountedItems(items), (item) => item.fingerprint?.id ?? item.id).values()];
  const select = (wanted: TrialOutcome) =>
    groups.filter((group) => group.some((item) => item.outcome === wanted && !item.isExpected && !isCarried(item)));
  const carried = groups.filter((group) => group.every((item) => isCarried(item) && !item.isExpected));
  const selectCarried = (wanted: TrialOutcome) => carried.filter(([item]) => item?.outcome === wanted);
  const missedCanaries = select('broken').filter((group) => group.some(({ kind }) => kind === 'canary')).length;
  const skipped = items.filter(({ outcome }) => outcome === null).length;
  const unfinished = run.interrupted ? select('unknown').filter(([item]) => !item?.fingerprint).length : 0;
  const problems = [
    ...describeViolations(select('violation'), 'violation'),
    ...describeViolations(selectCarried('violation'), 'unfixed violation'),
    ...describeViolations(selectCarried('unknown'), 'open violation').map(
      (text) => text + describeMissingRuns(run, carried.flat()),
    ),
    ...countIfAny(missedCanaries, 'canary not caught', 'canaries not caught'),
    ...countIfAny(select('broken').length - missedCanaries, 'error'),
    ...countIfAny(select('unknown').length - unfinished, 'undecided result'),
    ...countIfAny(unfinished, 'item not finished', 'items not finished'),
    ...countIfAny(select('vacuous').length, 'vacuous result'),
    ...(skipped === 0 ? [] : [`${skipped} of ${pluralize(items.length, 'item')} not run`]),
  ];
  const expected = countIfAny(
    groups.filter((group) => group.every(({ isExpected }) => isExpected)).length,
    'expected failure',
  );
  if (problems.length > 0) return joinWithAnd([...problems, ...expected]);
  if (!items.some(({ kind }) => kind === 'trial' || kind === 'hunt')) return 'neither a trial nor a hunt ran';
  const operations = pluralize(
    items.reduce((sum, { measures }) => sum + measures.operations, 0),
    'operation',
  );
  const result =
    expected.length === 0
      ? `no inconsistency found in ${operations}`
      : `nothing new in ${operations}, with ${joinWithAnd(expected)}`;
  return result + describeExtent(run);
}

/** Says how much of the plan ran. */
function describeExtent({ items, combinations = 0, noHunt }: NightlyRun): string {
  const ran = new Set(items.flatMap(({ cell }) => cell ?? [])).size;
  if (combinations <= 1) return noHunt === 'no-time' ? '; no hunt ran' : '';
  const hunt = items.some(({ kind }) => kind === 'hunt') ? 'and a hunt' : 'but no hunt';
  return `; it ran ${ran === combinations ? 'all' : `${ran} of`} ${combinations} matrix items, ${hunt}`;
}

const countIfAny = (count: number, noun: string, many?: string): string[] =>
  count === 0 ? [] : [pluralize(count, noun, many)];

function describeViolations(groups: readonly (readonly NightlyItem[])[], noun: string): string[] {
  const names = new Set(
    groups.flatMap((items) => {
      const fingerprint = items[0]?.fingerprint;
      return fingerprint ? describeFailure({ fingerprint, items }).name : [];
    }),
  );
  const list = [...names].slice(0, NAMED_MAX).join('; ') + (names.size > NAMED_MAX ? '; …' : '');
  return countIfAny(groups.length, noun).map((count) => (list === '' ? count : `${count} (${list})`));
}

function describeMissingRuns({ replays = [] }: NightlyRun, carried: readonly NightlyItem[]): string {
  const missing = replays
    .filter(({ failure }) => carried.some(({ fingerprint }) => fingerprint?.id === failure))
    .reduce((sum, { missingRuns = 0 }) => sum + missingRuns, 0);
  return missing === 0 ? '' : ` with ${pluralize(missing, 'clean replay')} still missing`;
}
