/**
 * Register histories that are long or have many open operations. The small histories of the differential test never
 * reach these cases.
 */

import { describe, expect, it } from 'vitest';
import { generateRegisterHistory } from '../../bench/histories.ts';
import { check } from '../../src/check.ts';
import { casRegister } from '../../src/models/register.ts';
import { encodeRegister } from '../../src/register/history.ts';
import { createRegisterSearch } from '../../src/register/search.ts';
import { textbookSearch } from '../../src/textbook-search.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { verify } from '../../src/verify.ts';
import { randomHistory } from '../histories.ts';
import { casSubject, encodeRegisterOperation } from '../subjects.ts';

const model = casRegister();

describe('a register with many operations that never returned', () => {
  const shape = { operations: 45, processes: 5, openPercent: 45, wrongPercent: 100 };

  it('gets the textbook verdict, whether or not the search uses them sparingly', () => {
    let violations = 0;
    let many = 0;
    for (let seed = 0; seed < 150; seed++) {
      const operations = randomHistory(casSubject(6), shape, seed);
      const twin = textbookSearch(model, operations, { stepsMax: 20_000 });
      if (twin.outcome === 'unknown') continue;
      const search = createRegisterSearch(encodeRegister(buildTimeline(operations), null, encodeRegisterOperation));
      expect(
        search.advance(1_000_000, () => false),
        `seed ${seed}`,
      ).toBe(twin.outcome);
      if (twin.outcome === 'violation') violations++;
      if (operations.filter((one) => one.return === null).length >= 16) many++;
    }
    expect(violations).toBeGreaterThan(3);
    expect(many).toBeGreaterThan(50);
  });

  for (const clients of [5, 10, 20, 30])
    it(`is decided in few steps: 10,000 operations by ${clients} clients on 50 values, one in twenty open`, () => {
      const shape = { operations: 10_000, clients, values: 50, cas: true, openPercent: 5 };
      const operations = generateRegisterHistory(shape);
      const search = createRegisterSearch(encodeRegister(buildTimeline(operations), null, encodeRegisterOperation));
      expect(search.advance(20_000, () => false)).toBe('pass');
      const order = Array.from(search.linearization(), (index) => operations[index]!.id);
      expect(verify(model, operations, order)).toBeNull();
    });
});

describe('a long history of a register', () => {
  const operations = generateRegisterHistory({ operations: 60_000, clients: 6, values: 5, cas: true });

  it('passes even though old choice points are discarded', () => {
    const { partitions } = check(model, operations);
    expect(partitions[0]).toMatchObject({ outcome: 'pass', method: 'register search' });
    expect(verify(model, operations, partitions[0]!.linearization!)).toBeNull();
  });

  it('is a violation if its last answer is wrong', () => {
    const last = operations.findLastIndex(({ input }) => input.f === 'read');
    const wrong = operations.map((one, index) => (index === last ? { ...one, output: 99 } : one));
    expect(check(model, wrong, { explainMax: 0 }).outcome).toBe('violation');
  });
});
