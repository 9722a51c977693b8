/** A malformed answer rules out a pass, accuses no other answer, and hides no contradiction among the others. */

import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isAbsence } from '../../checker/absence.ts';
import { checkHistory } from '../../checker/files/check-history.ts';
import { judge } from '../../checker/judge.ts';
import { OFFERED_MODELS } from '../../checker/models/registry.ts';
import { readHistory } from '../../history/files/read-history.ts';
import { writeNdjson } from '../../history/formats/writers/ndjson.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import { renderReport } from '../../reports/trial/report.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';
import { GrowingHistory } from '../../trial/live/growing-history.ts';
import { seriesLength } from '../series-length.ts';
import { type ClientMove, type ModelSubject, playMoves, SUBJECTS } from './played-histories.ts';

const RUNS = { numRuns: seriesLength({ suite: 5, nightly: 25 }) };
const movesOf = (...moves: ClientMove[]) => fc.array(fc.constantFrom(...moves), { minLength: 6, maxLength: 20 });
const picks = fc.array(fc.nat(), { minLength: 1, maxLength: 8 });
const forms = fc.nat();

function garbageFor({ f, result }: Operation): readonly Json[] {
  if (f === 'generate') return [null];
  const anywhere = ['corrupt', { found: 'corrupt' }];
  if (f !== 'txn') return anywhere;
  const steps = result as Json[][];
  return [...anywhere, 7, [null], steps.slice(0, -1), steps.map((step) => step.with(1, 'corrupt'))];
}

function garbleAnswers(
  history: readonly Operation[],
  victims: readonly (Operation | undefined)[],
  form = 0,
): Operation[] {
  return history.map((one) => {
    const garbage = garbageFor(one);
    return victims.includes(one) ? { ...one, result: garbage[form % garbage.length] ?? null } : one;
  });
}

const pickOperations = (all: readonly Operation[], numbers: readonly number[]) =>
  numbers.map((one) => all[one % all.length]);

describe.each(OFFERED_MODELS)('with the model $name', ({ name, traits }) => {
  const subject = SUBJECTS[name] as ModelSubject;
  const judged = (history: readonly Operation[]) => judge(history, { model: name, ...subject.options });
  const hasForms = subject.formed.length > 0;
  // A lock without tokens takes any answer but false for a success.
  const canGarble = ({ f, result }: Operation): boolean =>
    hasForms ? subject.formed.includes(f) : result !== null && result !== true;
  const mayLag = ['repeated', 'converging'].includes(traits.finalReads) && traits.holds !== 'queue';

  it('garbling a correct history gives no pass, and accuses no other answer', async () => {
    const correct = movesOf('change', 'look', mayLag ? 'stale' : 'look');
    const property = fc.property(correct, picks, forms, fc.boolean(), async (moves, numbers, form, atEnd) => {
      const history = playMoves(subject, moves);
      expect((await judged(history)).outcome).toBe('pass');
      const all = history.filter(canGarble);
      const victims = [...pickOperations(all, numbers), ...(atEnd || !hasForms ? all.slice(-4) : [])];
      const verdict = await judged(garbleAnswers(history, victims, form));
      if (hasForms) {
        expect(verdict.outcome).toBe('broken');
        expect(hasReason(verdict, 'answer-malformed')).toBe(true);
      } else expect(verdict.outcome).toBe('violation');
      // An element that came out garbled is also missing.
      const accused = verdict.anomalies.flatMap(({ core }) => core);
      if (!hasForms) expect(victims.some((one) => accused.includes(Number(one?.index)))).toBe(true);
    });
    await fc.assert(property, RUNS);
  });

  it('garbling answers outside the core keeps a violation, and its report', async () => {
    let isRendered = false;
    const flawed = movesOf('change', 'change', 'look', 'forget');
    const property = fc.property(flawed, picks, forms, async (moves, numbers, form) => {
      const history = playMoves(subject, moves);
      const before = await judged(history);
      const [anomaly] = before.anomalies;
      fc.pre(anomaly !== undefined);
      // A lock's garbled answer may stand for a grant at any later time, which can explain the core.
      const mayExplain = ({ f, index }: Operation): boolean =>
        traits.needsOverlap && /acquire|release/.test(f) && index <= Math.max(...anomaly.core) + 1;
      // A loss also rests on the other final reads.
      const outside = history
        .slice(0, isAbsence(anomaly) ? -3 : undefined)
        .filter(
          (one) =>
            (!hasForms || canGarble(one)) &&
            !mayExplain(one) &&
            (hasForms || one.result !== false) &&
            !anomaly.core.includes(one.index),
        );
      fc.pre(outside.length > 0);
      const recorded = garbleAnswers(history, pickOperations(outside, numbers), form);
      const verdict = await judged(recorded);
      expect({ outcome: verdict.outcome, ok: verdict.statistics.ok }).toEqual({
        outcome: 'violation',
        ok: history.length,
      });
      const data = trialOfHistory('', recorded, verdict, {}, []);
      expect(/malformed/.test(describeTrialVerdict(data))).toBe(hasForms);
      if (hasForms && !isRendered) expect(renderReport(data).includes('Note: operation')).toBe(true);
      isRendered = true;
    });
    await fc.assert(property, RUNS);
  });

  if (hasForms)
    it('a client that always answers in the wrong form is broken, which does not clear the store', async () => {
      const history = playMoves(subject, ['change', 'look', 'forget', 'change']);
      const recorded = garbleAnswers(history, history.filter(canGarble));
      const sentence = describeTrialVerdict(trialOfHistory('', recorded, await judged(recorded), {}, []));
      expect(sentence).toMatch(/^Broken: .*store or its client/);
    });
});

it('a malformed final poll does not make an earlier, empty one the end of the log', async () => {
  const history = playMoves(SUBJECTS.log as ModelSubject, ['stale']);
  expect((await judge(garbleAnswers(history, history.slice(2)), { model: 'log' })).outcome).toBe('broken');
});

describe.each(['set', 'counter'])('a %s with a loss and a malformed answer', (model) => {
  const history = playMoves(SUBJECTS[model] as ModelSubject, ['look', 'change', 'forget']);
  const recorded = garbleAnswers(history, [history[1]]);

  it('is a violation in a file, once the user names the model', async () => {
    const read = await readHistory(Readable.from(writeNdjson(recorded)));
    expect((await checkHistory('file', read, {})).error).toContain('name one with --model');
    expect(await checkHistory('file', read, { model })).toMatchObject({ outcome: 'violation', model });
  });

  it('is caught while the trial runs', async () => {
    expect(await new GrowingHistory({ model }, 100).add(recorded)).not.toBeNull();
  });
});

it.each(['g-set', 'broadcast'])('with %s, an element that nobody added is a violation in any read', async (model) => {
  const history = playMoves(SUBJECTS[model] as ModelSubject, ['look', 'change']).map((one) =>
    one.index === 1 ? { ...one, result: ['corrupt'] } : one,
  );
  for (const recorded of [history, history.slice(0, 3)])
    expect((await judge(recorded, { model })).anomalies).toMatchObject([{ shape: 'never-added', core: [1] }]);
});
