import { describe, expect, it } from 'vitest';
import { confirmCore } from '../../../src/explain/proof.ts';
import { createGeneralSearch } from '../../../src/search/general.ts';
import { listCalledBefore, searchScope } from '../../../src/search/relaxed.ts';
import type { SearchStatus } from '../../../src/search/search.ts';
import { isRefuted } from '../../../src/search/shortcuts.ts';
import { buildTimeline } from '../../../src/timeline.ts';
import { verify } from '../../../src/verify.ts';
import { isLegalWith, type Operations } from '../../core-rules.ts';
import { createDice, type Dice, randomHistory, type Subject } from '../../histories.ts';
import { randomArithmetic, randomCounter, randomMachine, randomStore } from '../../outage-subjects.ts';
import { seriesLength } from '../../series-length.ts';

type AnySubject = Subject<unknown, unknown, unknown>;

const HISTORIES = seriesLength({ suite: 150, nightly: 1000 });
const PATIENCE_MS = 3_600_000;

/** Several answers are changed, so that timed-out operations are often needed and often too few. */
const spoiledHistory = (subject: AnySubject, lengthMax: number, dice: Dice): Operations => {
  const shape = {
    operations: lengthMax - dice.roll(6),
    processes: 1 + dice.roll(4),
    openPercent: 20 + dice.roll(45),
    wrongPercent: 0,
  };
  return randomHistory(subject, shape, dice.roll(2 ** 31)).map((one) =>
    one.output === undefined || dice.roll(6) > 0 ? one : { ...one, output: subject.wrong(dice, one.input, one.output) },
  );
};

describe.each<[string, (dice: Dice) => unknown, number]>([
  ['a random state machine', randomMachine, 18],
  ['random arithmetic', randomArithmetic, 13],
  ['a counter', randomCounter, 13],
  ['a key with growing texts', randomStore, 10],
])('with many timeouts on %s', { timeout: PATIENCE_MS }, (_, draw, lengthMax) => {
  function* cases() {
    for (let seed = 0; seed < HISTORIES; seed++) {
      const dice = createDice(seed);
      const subject = draw(dice) as AnySubject;
      yield { name: `seed ${seed}`, dice, model: subject.model, history: spoiledHistory(subject, lengthMax, dice) };
    }
  }

  it('a pass replays, and brute force rejects a violation by the event at which the search got stuck', () => {
    const counts = { pass: 0, violation: 0 };
    for (const { name, dice, model, history } of cases()) {
      const timeline = buildTimeline(history);
      const search = model.specialised?.(timeline) ?? createGeneralSearch(model, timeline);
      let status: SearchStatus = 'more';
      while (status === 'more') status = search.advance(1 + dice.roll(20), () => dice.roll(30) === 0);
      counts[status]++;
      const event = timeline.returns[dice.roll(history.length)]!;
      if (isRefuted(model, timeline, event, 1 + dice.roll(6), () => false)) expect(status, name).toBe('violation');
      if (status === 'pass') expect(verify(model, history, search.linearization()), name).toBeNull();
      else expect(isLegalWith(model, listCalledBefore(timeline, search.furthestEvent), []), name).toBe(false);
    }
    expect(Math.min(counts.pass, counts.violation)).toBeGreaterThan(HISTORIES / 10);
  });

  it('the second method confirms exactly what brute force rejects', () => {
    for (const { name, model, history } of cases())
      expect(confirmCore(model, history, () => PATIENCE_MS).confirmedBy === null, name).toBe(
        isLegalWith(model, history, []),
      );
  });

  it('the search for a core agrees with brute force on which operations are a violation', () => {
    for (const { name, dice, model, history } of cases()) {
      const bound = history.filter(() => dice.roll(3) > 0);
      const optional = history.filter((one) => !bound.includes(one));
      const status = searchScope(
        model,
        { required: bound, optional, states: [model.init()], unlimited: false },
        () => false,
      );
      expect(status, name).toBe(isLegalWith(model, bound, optional) ? 'pass' : 'violation');
    }
  });
});
