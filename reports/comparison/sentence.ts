/** Writes the headline of a comparison of systems: which lost writes, which answered wrongly, and which passed. */

import { formatCount, joinWithAnd, truncate } from '../../runtime/text.ts';
import type { SystemResult } from './compared-trial.ts';

/** Turns "redis:wait=1" into "redis with wait=1". */
export function formatSystemName(name: string): string {
  return truncate(name.replace(/:(?=[\w-]+=)/, ' with '), 60);
}

export function describeComparison(trials: readonly SystemResult[]): string {
  const listNames = (group: readonly SystemResult[]): string =>
    joinWithAnd(group.map(({ system }) => formatSystemName(system)));
  const losing = trials.filter(({ lost }) => lost !== null && lost > 0);
  const others = trials.filter((trial) => !losing.includes(trial));
  const wrong = others.filter(({ answeredWrongly }) => answeredWrongly);
  const failing = others.filter(({ outcome, answeredWrongly }) => outcome === 'violation' && !answeredWrongly);
  const unproved = others.filter(({ outcome }) => outcome !== 'violation' && outcome !== 'pass');
  const passing = others.filter(({ outcome }) => outcome === 'pass');
  const losses = losing.map(
    ({ system, lost, confirmed: acknowledgedWrites }) =>
      `${formatSystemName(system)} lost ${formatCount(lost ?? 0)} of ${formatCount(acknowledgedWrites)} writes that it had confirmed`,
  );
  const hasLostNothing = (group: readonly SystemResult[]): boolean => group.every(({ lost }) => lost === 0);
  const sentences = [
    losses.length > 0 && joinWithAnd(losses),
    wrong.length > 0 && `${listNames(wrong)} ${hasLostNothing(wrong) ? 'lost none, but ' : ''}gave some wrong answers`,
    failing.length > 0 && `${listNames(failing)} failed without giving a wrong answer`,
    passing.length > 0 &&
      `${listNames(passing)} ${hasLostNothing(passing) ? 'kept everything, and every answer was right' : 'gave only correct answers'}`,
    unproved.length > 0 && `nothing was proved about ${listNames(unproved)}`,
    trials.every(({ faults }) => faults.length === 0) && 'No fault was injected',
  ];
  return sentences.flatMap((sentence) => (sentence ? `${sentence}.` : [])).join(' ');
}
