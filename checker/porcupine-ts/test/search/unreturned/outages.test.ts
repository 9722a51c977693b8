import { describe, expect, it } from 'vitest';
import { confirmCore } from '../../../src/explain/proof.ts';
import { createGeneralSearch } from '../../../src/search/general.ts';
import { listCalledBefore, searchScope } from '../../../src/search/relaxed.ts';
import type { SearchStatus } from '../../../src/search/search.ts';
import { isRefuted } from '../../../src/search/shortcuts.ts';
import { buildTimeline } from '../../../src/timeline.ts';
import { verify } from '../../../src/verify.ts';
import { isLegalWith, type Operations } from '../../core-rules.ts';
import { createRandom, type Random, randomHistory, type Subject } from '../../histories.ts';
import { randomArithmetic, randomCounter, randomMachine, randomStore } from '../../outage-subjects.ts';
import { seriesLength } from '../../series-length.ts';

type AnySubject = Subject<unknown, unknown, unknown>;

const HISTORIES = seriesLength({ suite: 150, nightly: 1000 });
const PATIENCE_MS = 3_600_000;

/** Several answers are changed, so that timed-out operations are often needed and often too few. */
const drawCorruptedHistory = (subject: AnySubject, lengthMax: number, random: Random): Operations => {
  const shape = {
    operations: lengthMax - random.nextInt(6),
    processes: 1 + random.nextInt(4),
    openPercent: 20 + random.nextInt(45),
    wrongPercent: 0,
  };
  return randomHistory(subject, shape, random.nextInt(2 ** 31)).map((one) =>
    one.output === undefined || random.nextInt(6) > 0
      ? one
      : { ...one, output: subject.wrong(random, one.input, one.output) },
  );
};

describe.each<[string, (random: Random) => unknown, number]>([
  ['a random state machine', randomMachine, 18],
  ['random arithmetic', randomArithmetic, 13],
  ['a counter', randomCounter, 13],
  ['a key with growing texts', randomStore, 10],
])('with many timeouts on %s', { timeout: PATIENCE_MS }, (_, draw, lengthMax) => {
  function* cases() {
    for (let seed = 0; seed < HISTORIES; seed++) {
      const random = createRandom(seed);
      const subject = draw(random) as AnySubject;
      yield {
        name: `seed ${seed}`,
        random,
        model: subject.model,
        history: drawCorruptedHistory(subject, lengthMax, random),
      };
    }
  }

  it('a pass replays, and brute force rejects a violation by the event at which the search got stuck', () => {
    const counts = { pass: 0, violation: 0 };
    for (const { name, random, model, history } of cases()) {
      const timeline = buildTimeline(history);
      const search = model.specialised?.(timeline) ?? createGeneralSearch(model, timeline);
      let status: SearchStatus = 'more';
      while (status === 'more') status = search.advance(1 + random.nextInt(20), () => random.nextInt(30) === 0);
      counts[status]++;
      const event = timeline.returns[random.nextInt(history.length)]!;
      if (isRefuted(model, timeline, event, 1 + random.nextInt(6), () => false)) expect(status, name).toBe('violation');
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
    for (const { name, random, model, history } of cases()) {
      const bound = history.filter(() => random.nextInt(3) > 0);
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
