import { describe, expect, it } from 'vitest';
import { casRegister, type RegisterModel } from '../../src/models/register.ts';
import { isRefuted } from '../../src/search/shortcuts.ts';
import { textbookSearch } from '../../src/textbook-search.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { randomHistory } from '../histories.ts';
import { seriesLength } from '../series-length.ts';
import { casSubject } from '../subjects.ts';

const HISTORIES = seriesLength({ suite: 150, nightly: 600 });

const model = casRegister();
const subject = casSubject(3);

describe('the refuter', () => {
  it('refutes no window of a legal history, and a good many of illegal ones', () => {
    let refuted = 0;
    let illegal = 0;
    for (let seed = 0; seed < HISTORIES; seed++) {
      const shape = { operations: 16, processes: 5, openPercent: 12, wrongPercent: 50 };
      const operations = randomHistory(subject, shape, seed);
      const isLegal = textbookSearch(model, operations).outcome === 'pass';
      const timeline = buildTimeline(operations);
      const wasRefuted = timeline.events.some(
        (event, at) => event < 0 && [2, 5].some((length) => isRefuted(model, timeline, at, length, () => false)),
      );
      if (isLegal) expect(wasRefuted, `seed ${seed}`).toBe(false);
      else illegal++;
      if (wasRefuted) refuted++;
    }
    expect(illegal).toBeGreaterThan(HISTORIES / 12);
    expect(refuted).toBeGreaterThan(illegal / 4);
  });

  const refutesLegal = (variant: RegisterModel): boolean => {
    for (let seed = 0; seed < HISTORIES; seed++) {
      const operations = randomHistory(
        subject,
        { operations: 16, processes: 5, openPercent: 12, wrongPercent: 0 },
        seed,
      );
      const timeline = buildTimeline(operations);
      for (const [at, event] of timeline.events.entries())
        if (event < 0 && isRefuted(variant, timeline, at, 5, () => false)) return true;
    }
    return false;
  };
  it("would fail this test if it omitted one of the window's possible starting states", () => {
    expect(refutesLegal(model)).toBe(false);
    expect(refutesLegal({ ...model, cutStates: (operations) => model.cutStates!(operations)!.slice(0, -1) })).toBe(
      true,
    );
  });
});
