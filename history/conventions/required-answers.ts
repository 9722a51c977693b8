/**
 * Settles the functions whose completions all repeat the argument (formats/echoes.ts), by what the built-in models
 * expect of them.
 */

import { declaresRole } from '../declarations/questions.ts';
import type { RawHistory } from '../formats/file-history.ts';

const answersByRole = declaresRole('asks', 'issues');

/** Changes the operations in place, and returns notes for the user. */
export function resolveEchoes({ echoes, functions, reading }: RawHistory, model: string): string[] {
  // An export states each answer that equals its argument.
  if (echoes === undefined || reading?.records === 'own events') return [];
  const isLog = model === 'log' || functions.has('poll');
  const mustAnswer = (f: string): boolean =>
    answersByRole({ f }) ||
    f === 'send' ||
    (f === 'append' && isLog) ||
    (f === 'acquire' && (model === 'fenced-lock' || model === 'lease'));
  // A counter that tells its total does so in both directions.
  if (echoes.hasAnswers('inc') || echoes.hasAnswers('dec')) for (const f of ['inc', 'dec']) echoes.takeAsAnswers(f);
  echoes.takeAsAnswers('echo');
  return [...echoes.calls].flatMap(([f, calls]) => {
    if (!mustAnswer(f)) return [];
    echoes.takeAsAnswers(f);
    return calls.length > 1 ? `every completion of ${f} repeats its argument, which is taken as its answer` : [];
  });
}
