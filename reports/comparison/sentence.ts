/** What a comparison found, in a sentence or two. */

import { count, listed, shortened } from '../wording.ts';
import type { ComparedTrial } from './compared-trial.ts';

/** Turns "redis:wait=1" into "redis with wait=1". */
export function systemWords(name: string): string {
  return shortened(name.replace(/:(?=[\w-]+=)/, ' with '), 60);
}

export function comparisonSentence(trials: readonly ComparedTrial[]): string {
  const names = (some: readonly ComparedTrial[]): string => listed(some.map(({ system }) => systemWords(system)));
  const losing = trials.filter(({ lost }) => lost !== null && lost > 0);
  const others = trials.filter((trial) => !losing.includes(trial));
  const wrong = others.filter(({ answeredWrongly }) => answeredWrongly);
  const failing = others.filter(({ outcome, answeredWrongly }) => outcome === 'violation' && !answeredWrongly);
  const unproved = others.filter(({ outcome }) => outcome !== 'violation' && outcome !== 'pass');
  const right = others.filter(({ outcome }) => outcome === 'pass');
  const losses = losing.map(
    ({ system, lost, confirmed }) =>
      `${systemWords(system)} lost ${count(lost ?? 0)} of ${count(confirmed)} writes that it had confirmed`,
  );
  const keptAll = (some: readonly ComparedTrial[]): boolean => some.every(({ lost }) => lost === 0);
  const sentences = [
    losses.length > 0 && listed(losses),
    wrong.length > 0 && `${names(wrong)} ${keptAll(wrong) ? 'lost none, but ' : ''}gave some wrong answers`,
    failing.length > 0 && `${names(failing)} failed without giving a wrong answer`,
    right.length > 0 &&
      `${names(right)} ${keptAll(right) ? 'kept everything, and every answer was right' : 'gave only correct answers'}`,
    unproved.length > 0 && `nothing was proved about ${names(unproved)}`,
    trials.every(({ faults }) => faults.length === 0) && 'No fault was injected',
  ];
  return sentences.flatMap((sentence) => (sentence ? `${sentence}.` : [])).join(' ');
}
