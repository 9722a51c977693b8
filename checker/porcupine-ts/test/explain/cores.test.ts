import { describe, expect, it } from 'vitest';
import { check } from '../../src/check.ts';
import { queue, stack } from '../../src/models/queues.ts';
import type { Violation } from '../../src/outcome.ts';
import {
  type AnyModel,
  buildCoreContext,
  type CoreContext,
  findRedundantOperations,
  isLegal,
  isLegalWith,
} from '../core-rules.ts';
import { randomHistory, type Subject } from '../histories.ts';
import { seriesLength } from '../series-length.ts';
import * as subjects from '../subjects.ts';

const HISTORIES = seriesLength({ suite: 50, nightly: 150 });

interface Found extends CoreContext {
  readonly name: string;
  readonly violation: Violation;
}

/** The cores of violations among histories of nine operations, each with its partition. */
const coresOf = (subject: AnySubject, histories: number): Found[] => {
  const { model } = subject;
  const found: Found[] = [];
  for (let seed = 0; seed < histories; seed++) {
    const shape = { operations: 9, processes: 4, openPercent: 15, wrongPercent: 100 };
    const operations = randomHistory(subject, shape, seed);
    const parts = new Map(
      (model.partition?.(operations) ?? [{ key: '', operations }]).map((part) => [part.key, part.operations]),
    );
    for (const { key, violation } of check(model, operations).partitions) {
      if (violation === null) continue;
      expect(violation, `seed ${seed}`).toMatchObject({ minimal: true, confirmedBy: expect.any(String) });
      const whole = parts.get(key)!;
      // If the core is about only part of each result, check that part.
      const part = violation.about === null ? whole : model.focus!(whole, 0, () => false, null)!.operations;
      found.push({ ...buildCoreContext(model, part, violation), name: `seed ${seed}`, violation });
    }
  }
  return found;
};

type AnySubject = Subject<unknown, unknown, unknown>;

const minimalCores = (name: string, made: Subject<never, never, never>): void =>
  it(`omits redundant operations (${name})`, () => {
    const subject = made as unknown as AnySubject;
    const found = coresOf(subject, HISTORIES);
    expect(found.length).toBeGreaterThan(HISTORIES / 10);
    let needless = 0;
    for (const judged of found) {
      const { model, core, rest, name } = judged;
      expect(isLegal(model, core), `${name}: the core has an order by itself`).toBe(false);
      const canAct = rest.filter((one) => !model.observes?.(one.input, one.output));
      expect(isLegalWith(model, core, canAct), `${name}: the rest of the history can mend the core`).toBe(false);
      needless += findRedundantOperations(judged).length;
    }
    // Operations that return after the point of failure are treated as open, so a core sometimes has an extra one to
    // prove they happened.
    expect(needless).toBeLessThan(0.05 * found.length);
  });

describe('a core', () => {
  minimalCores('register', subjects.registerSubject(3) as never);
  minimalCores('cas-register', subjects.casSubject(3) as never);
  minimalCores('cas-register, unique writes', subjects.uniqueSubject(true) as never);
  minimalCores('kv', subjects.kvSubject() as never);
  minimalCores('kv, one key that grows', subjects.appendSubject(false) as never);
  minimalCores('kv, one key that grows and is reset', subjects.appendSubject(true) as never);
  minimalCores('set', subjects.setSubject() as never);
  minimalCores('set, each element added and removed once', subjects.uniqueSetSubject() as never);
  minimalCores('set, read as a whole', subjects.wholeSetSubject(false) as never);
  minimalCores('set that grows, read as a whole', subjects.wholeSetSubject(true) as never);
  minimalCores('queue', subjects.queueSubject() as never);
  minimalCores('queue, unique values', subjects.uniqueQueueSubject() as never);
  minimalCores('stack', subjects.stackSubject() as never);
  minimalCores('stack, unique values', subjects.uniqueStackSubject() as never);
  minimalCores('priority queue', subjects.priorityQueueSubject() as never);
  minimalCores('priority queue, unique values', subjects.uniquePriorityQueueSubject() as never);
  minimalCores('counter', subjects.counterSubject() as never);
  minimalCores('mutex', subjects.mutexSubject() as never);
  minimalCores('semaphore', subjects.semaphoreSubject() as never);

  it('with a redundant operation fails the minimality check', () => {
    for (const made of [subjects.casSubject(3), subjects.queueSubject(), subjects.mutexSubject()]) {
      const subject = made as unknown as AnySubject;
      let added = 0;
      let foundOut = 0;
      for (const { model, core, rest } of coresOf(subject, 60)) {
        const [extra, ...others] = rest;
        if (extra === undefined) continue;
        added++;
        const larger = [...core, extra].sort((a, b) => a.call - b.call);
        if (findRedundantOperations({ model, core: larger, rest: others }).length > 0) foundOut++;
      }
      expect(foundOut, subject.model.name).toBeGreaterThan(added / 2);
    }
  });

  for (const [name, made] of [
    ['register', subjects.registerSubject(4)],
    ['set', subjects.setSubject()],
    ['mutex', subjects.mutexSubject()],
    ['semaphore', subjects.semaphoreSubject()],
  ] as const)
    it(`is found at the end of a longer history, whatever went before (${name})`, () => {
      const subject = made as unknown as Subject<unknown, unknown, unknown>;
      const { model } = subject;
      const sizes: number[] = [];
      let minimal = 0;
      for (let seed = 0; seed < 30; seed++) {
        const shape = { operations: 100, processes: 4, openPercent: 4, wrongPercent: 100 };
        const operations = randomHistory(subject, shape, seed);
        for (const { violation } of check(model, operations).partitions) {
          if (violation === null) continue;
          expect(violation, `seed ${seed}`).toMatchObject({ confirmedBy: expect.any(String) });
          const core = operations.filter(({ id }) => violation.core.includes(id));
          expect(isLegal(model, core), `seed ${seed}`).toBe(false);
          sizes.push(core.length);
          if (violation.minimal) minimal++;
        }
      }
      expect(sizes.length).toBeGreaterThan(3);
      // The checker does not always find every dependency, and then does not claim that the core is minimal.
      expect(minimal).toBeGreaterThan(0.4 * sizes.length);
      // Out of 100 operations. A semaphore's core also needs the acquires and releases that determine the permit count.
      expect(sizes.reduce((sum, size) => sum + size, 0) / sizes.length).toBeLessThan(16);
    });

  it('usually has two to six operations for a Jepsen-style compare-and-set register', () => {
    const subject = subjects.casSubject(5);
    const sizes: number[] = [];
    for (let seed = 0; seed < 120; seed++) {
      const shape = { operations: 80, processes: 5, openPercent: 10, wrongPercent: 100 };
      const { partitions } = check(subject.model, randomHistory(subject, shape, seed));
      for (const { violation } of partitions) {
        if (violation === null) continue;
        expect(violation, `seed ${seed}`).toMatchObject({ minimal: true, confirmedBy: expect.any(String) });
        sizes.push(violation.core.length);
      }
    }
    sizes.sort((a, b) => a - b);
    expect(sizes.length).toBeGreaterThan(30);
    expect(sizes[Math.floor(0.9 * sizes.length)]).toBeLessThanOrEqual(6);
    expect(sizes.at(-1)).toBeLessThanOrEqual(12);
  });

  it('stays small when a value is taken twice, however long the history', () => {
    const operations = Array.from({ length: 600 }, (_, at) => {
      const input = at % 2 === 0 ? { f: 'put', value: at } : { f: 'take' };
      // The last two operations take the same value.
      const output = at % 2 === 0 ? null : at === 599 ? 596 : at - 1;
      return { id: at, process: 0, input, output, call: 2 * at, return: 2 * at + 1 };
    });
    for (const model of [queue(), stack()]) {
      const [part] = check(model as unknown as AnyModel, operations).partitions;
      expect(part!.violation, model.name).toMatchObject({ minimal: true, confirmedBy: expect.any(String) });
      expect(part!.violation!.core.length, model.name).toBeLessThanOrEqual(4);
    }
  });
});
