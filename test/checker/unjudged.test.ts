/** Every recorded argument and answer is judged, or the verdict says that it was not. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { applyExportedJudging, buildExportedJudging } from '../../checker/files/exported-judging.ts';
import { judge } from '../../checker/judge.ts';
import { OFFERED_MODELS } from '../../checker/models/registry.ts';
import type { Judging } from '../../checker/verdict.ts';
import { isRecord, type Json } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import { seriesLength } from '../series-length.ts';
import { checkAsFile } from './check-as-file.ts';
import { type ClientMove, type ModelSubject, playMoves, SUBJECTS } from './played-histories.ts';

/** Lower than every value, count, offset and token of the played histories. */
const IMPOSSIBLE = -987_654;

/** Each way to replace the answer, or one of its numbers or nulls. */
function listSpoiled(answer: Json): Json[] {
  if (Array.isArray(answer))
    return answer.flatMap((part, at) => listSpoiled(part).map((spoiled) => answer.with(at, spoiled)));
  if (!isRecord(answer)) return typeof answer === 'string' ? [] : [IMPOSSIBLE];
  return Object.entries(answer).flatMap(([name, part]) =>
    listSpoiled(part).map((spoiled) => ({ ...answer, [name]: spoiled })),
  );
}

const moves = fc.array(fc.constantFrom<ClientMove>('change', 'look'), { minLength: 3, maxLength: 8 });

test.each(OFFERED_MODELS)('$name gives no plain pass if any one answer is spoiled', async ({ name, blindSpot }) => {
  const subject = SUBJECTS[name] as ModelSubject;
  const options = { ...subject.options, model: name, everyAnswer: true };
  const property = fc.property(moves, fc.nat(), async (played, choice) => {
    const history = playMoves(subject, played);
    const correct = await judge(history, options);
    expect(correct.outcome).toBe('pass');
    expect(hasReason(correct, 'not-judged')).toBe(false);
    // The first token may be any number.
    for (const operation of history.slice(history[0]?.f === 'acquire' ? 1 : 0)) {
      const otherId = history.at(operation.index - 1)?.result ?? null;
      const answers = operation.f === 'generate' ? [otherId] : listSpoiled(operation.result);
      const result = answers[choice % answers.length] ?? [IMPOSSIBLE];
      const verdict = await judge(history.with(operation.index, { ...operation, result }), options);
      const isPlainPass = verdict.outcome === 'pass' && !hasReason(verdict, blindSpot ? 'partly-judged' : 'not-judged');
      expect(isPlainPass, `${operation.f} → ${JSON.stringify(result)}`).toBe(false);
    }
  });
  await fc.assert(property, { numRuns: seriesLength({ suite: 4, nightly: 60 }) });
});

const queueWithLengths = playMoves(SUBJECTS.queue as ModelSubject, ['change']).map((operation) =>
  operation.f === 'enqueue' ? { ...operation, result: 7 } : operation,
);

test("a file's pass names the answers and arguments that its model does not read", async () => {
  expect((await checkAsFile(queueWithLengths, {})).verdict?.reasons).toEqual([
    'not judged: 2 answers of enqueue, such as 7',
  ]);
  const withArgument = playMoves(SUBJECTS.kv as ModelSubject, []).map((operation) =>
    operation.index === 1 ? { ...operation, value: 'stale-ok' } : operation,
  );
  expect((await checkAsFile(withArgument, {})).verdict?.reasons).toEqual([
    'not judged: one argument of get, "stale-ok"',
  ]);
});

test.each([
  ['a trial', {}, 0],
  ['an imported history', { everyAnswer: true }, 1],
])('the export of %s keeps its reasons', async (_, options, count) => {
  const { judging, reasons } = await judge(queueWithLengths, options);
  const exported = await applyExportedJudging({}, buildExportedJudging(judging as Judging, queueWithLengths));
  expect(reasons).toHaveLength(count);
  expect((await checkAsFile(queueWithLengths, exported as object)).verdict?.reasons).toEqual(reasons);
});
