/**
 * Settles the functions whose completions all repeat the argument (formats/echoes.ts), by what the built-in models
 * expect of them.
 */

import type { OperationColumns } from '../columns.ts';
import { declaresRole } from '../declarations/questions.ts';
import type { RawHistory } from '../formats/file-history.ts';
import type { Json } from '../operation.ts';
import { isRead } from '../operation-names.ts';

const answersByRole = declaresRole('asks', 'issues');
/** Their answer is optional, and is judged if there is one. On a lost key it equals the argument. */
const ACCUMULATING = ['inc', 'dec', 'append'];

/** Changes the operations in place, and returns notes for the user. */
export function resolveEchoes({ echoes, operations, functions, reading }: RawHistory, model: string): string[] {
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
    const fact = `every completion of ${f} repeats its argument`;
    if (mustAnswer(f)) {
      echoes.takeAsAnswers(f);
      return calls.length > 1 ? `${fact}, which is taken as its answer` : [];
    }
    return ACCUMULATING.includes(f) && !showsAccumulation(operations)
      ? `${fact}, so it is taken to have no answer; if these are answers, put them in a field "result"`
      : [];
  });
}

/** Whether some read found more than a single argument. In most histories, one of the first reads does. */
function showsAccumulation(operations: OperationColumns): boolean {
  const args = new Set<Json>();
  for (let position = 0; position < operations.length; position++) {
    const { f, value, result } = operations.at(position);
    args.add(value);
    if (isRead(f) && result && !args.has(result)) return true;
  }
  return false;
}
