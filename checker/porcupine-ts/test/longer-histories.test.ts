/**
 * Compares all methods on histories of 20 to 3000 operations, too long to enumerate. This exposes bugs that need heavy
 * backtracking or a deep queue. A history that is correct by construction must never be a violation, every order must
 * replay, and every core must be a violation on its own.
 *
 * For a long run with progress output, set the number of histories per model: `PORCUPINE_HISTORIES=2000 npx vitest run
 * …`.
 */

import { describe, expect, it } from 'vitest';
import { check } from '../src/check.ts';
import { textbookSearch } from '../src/textbook-search.ts';
import { verify } from '../src/verify.ts';
import {
  type AnyModel,
  buildCoreContext,
  findRedundantOperations,
  isLegalWith,
  type Operations,
} from './core-rules.ts';
import { createRandom } from './histories.ts';
import { CHECKS, isContradiction, type Judges, SEARCHES, type Verdict } from './judges.ts';
import { longerHistory } from './longer-histories.ts';
import { LONGER_CASES, type LongerCase } from './longer-subjects.ts';
import { seriesLength } from './series-length.ts';

const LONG_RUN = process.env.PORCUPINE_HISTORIES !== undefined;
const HISTORIES = seriesLength({ suite: 4, nightly: 8 });
const FIRST_SEED = Number(process.env.PORCUPINE_SEED ?? 1);
const PATIENCE_MS = LONG_RUN ? 24 * 3_600_000 : 600_000;
const STEPS_MAX = LONG_RUN ? 30_000 : 1000;
/** Explaining can be slow, so it is limited to every n-th history and to a maximum length. */
const EXPLAIN_EVERY = LONG_RUN ? 10 : 1;
const EXPLAINED_MAX = LONG_RUN ? 1000 : 30;
/** Only the long run uses each model's longest histories. */
const LENGTHS = LONG_RUN ? 4 : 2;
/** Larger cores are not checked piece by piece. */
const TRIED_MAX = 8;
/** Minimality is checked by brute force, so only in histories up to this length. */
const NEEDLESS_MAX = 14;

interface SearchVerdict {
  readonly search: string;
  readonly verdict: Verdict;
}

/** Collects the verdict of each method that decides, and verifies any proof it gives. */
const askAll = (judges: Judges, model: AnyModel, operations: Operations, name: string): SearchVerdict[] => {
  const verdicts: SearchVerdict[] = [];
  for (const [search, judge] of Object.entries(judges)) {
    const verdict = judge(model, operations, STEPS_MAX);
    if (verdict === null) continue;
    verdicts.push({ search, verdict });
    if (verdict.order !== null) expect(verify(model, operations, verdict.order), `${name}: ${search}`).toBeNull();
    if (verdict.witness !== null) {
      const alone = textbookSearch(model, verdict.witness, { stepsMax: STEPS_MAX }).outcome;
      expect(alone, `${name}: ${search} blames operations that have an order`).not.toBe('pass');
      const proof = isContradiction(model, verdict.witness, operations, STEPS_MAX);
      expect(proof, `${name}: ${search} blames operations that have an order if others help`).not.toBe(false);
    }
  }
  return verdicts;
};

const outcomeOf = (verdicts: readonly SearchVerdict[], name: string): Verdict['outcome'] | undefined => {
  const outcomes = new Set(verdicts.map(({ verdict }) => verdict.outcome));
  const opinions = verdicts.map(({ search, verdict }) => `${search}: ${verdict.outcome}`).join('; ');
  expect(outcomes.size, `${name}: ${opinions}`).toBeLessThanOrEqual(1);
  return [...outcomes][0];
};

/** Asserts that the methods agree on the whole history and on each key. Returns undefined if none decides. */
const judgeByAll = ({ subject: { model }, judges }: LongerCase, operations: Operations, name: string) => {
  const outcome = outcomeOf(askAll(CHECKS, model, operations, name), name);
  const inOrder = [...operations].sort((a, b) => a.call - b.call);
  const parts = model.partition?.(inOrder) ?? [{ key: '', operations: inOrder }];
  const outcomes = parts.map((part) => {
    const named = `${name}, key ${part.key}`;
    return outcomeOf(askAll({ ...SEARCHES, ...judges }, model, part.operations, named), named);
  });
  const ofKeys = outcomes.includes('violation') ? 'violation' : outcomes.includes(undefined) ? undefined : 'pass';
  if (outcome !== undefined && ofKeys !== undefined) expect(ofKeys, name).toBe(outcome);
  return outcome ?? ofKeys;
};

const inOrderOfCall = (operations: Operations): Operations => [...operations].sort((a, b) => a.call - b.call);

/** A core must be a violation whatever the other operations did, and must be minimal if it claims to be. */
const checkExplanation = ({ model: given }: LongerCase['subject'], operations: Operations, name: string): void => {
  const inOrder = inOrderOfCall(operations);
  const parts = given.partition?.(inOrder) ?? [{ key: '', operations: inOrder }];
  for (const { key, violation } of check(given, operations, { explainMax: 1, stepsMax: STEPS_MAX }).partitions) {
    if (violation === null) continue;
    const whole = parts.find((part) => part.key === key)!.operations;
    const part = violation.about === null ? whole : saysLess(given, whole, violation.about);
    const judged = buildCoreContext(given, part, violation);
    const { model, core, rest } = judged;
    const teller = violation.startsFrom === null ? 0 : 1;
    expect(core.length + teller, `${name}: the core is of the history`).toBe(violation.core.length);
    const alone = textbookSearch(model, core, { stepsMax: STEPS_MAX }).outcome;
    expect(alone, `${name}: the core has an order`).not.toBe('pass');
    expect(
      isContradiction(model, core, inOrderOfCall([...core, ...rest]), STEPS_MAX),
      `${name}: the rest can mend the core`,
    ).not.toBe(false);
    if (core.length > TRIED_MAX) continue;
    expect(isLegalWith(model, core, []), name).toBe(false);
    if (!violation.minimal) continue;
    expect(violation.confirmedBy, `${name}: the core`).toBe('enumeration');
    if (part.length <= NEEDLESS_MAX)
      expect(findRedundantOperations(judged), `${name}: without these it would be as good`).toEqual([]);
  }
};

/** The part of the answers that a core is about. */
const saysLess = (model: AnyModel, operations: Operations, about: string): Operations => {
  for (const stuck of operations.keys()) {
    const focus = model.focus!(operations, stuck, () => false, null);
    if (focus?.about === about) return focus.operations;
  }
  throw new Error(`nothing is said about ${about}`);
};

const total = { pass: 0, violation: 0 };

describe('all applicable methods agree on longer histories', () => {
  for (const [name, one] of Object.entries(LONGER_CASES))
    it(
      name,
      () => {
        const count = { pass: 0, violation: 0, undecided: 0 };
        for (let seed = FIRST_SEED; seed < FIRST_SEED + one.times * HISTORIES; seed++) {
          const random = createRandom(~seed);
          const { lengths, clientsMax } = one;
          const shape = {
            operations: lengths[random.nextInt(LENGTHS)]!,
            clients: 2 + random.nextInt(clientsMax - 1),
          };
          const { operations, made, isRight } = longerHistory(one.subject, shape, seed);
          const named = `${name}, seed ${seed}, ${shape.operations} operations by ${shape.clients} clients, ${made}`;
          const outcome = judgeByAll(one, operations, named);
          count[outcome ?? 'undecided']++;
          if (isRight) expect(outcome, named).not.toBe('violation');
          const isExplained = seed % EXPLAIN_EVERY === 0 && operations.length <= EXPLAINED_MAX;
          if (outcome === 'violation' && isExplained) checkExplanation(one.subject, operations, named);
        }
        if (LONG_RUN) process.stderr.write(`${name}: ${JSON.stringify(count)}\n`);
        for (const outcome of ['pass', 'violation'] as const) total[outcome] += count[outcome];
        expect(count.undecided).toBeLessThan((one.times * HISTORIES) / 2);
      },
      PATIENCE_MS,
    );

  it('with many histories of each kind', () => {
    const histories = total.pass + total.violation;
    expect(Math.min(total.pass, total.violation), JSON.stringify(total)).toBeGreaterThan(histories / 6);
  });
});
