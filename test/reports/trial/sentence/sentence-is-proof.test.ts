/** The operations that a sentence names, with the writes that they refer to, must be a violation by themselves. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { WEAK_CONSISTENCY_MODELS } from '../../../../checker/expectations.ts';
import { createRandom, drawHistory } from '../../../../checker/isolation/test/random-histories.ts';
import { judge } from '../../../../checker/judge.ts';
import type { JudgeOptions } from '../../../../checker/judge-options.ts';
import { OFFERED_MODELS } from '../../../../checker/models/registry.ts';
import type { Anomaly } from '../../../../checker/verdict.ts';
import { diagnoseAnomaly } from '../../../../diagnosis/diagnose.ts';
import type { Operation } from '../../../../history/operation.ts';
import { describeAnomaly } from '../../../../reports/trial/sentence/anomaly-sentence.ts';
import type { Detail } from '../../../../reports/trial/sentence/phrases.ts';
import { type TrialData, trialOfHistory } from '../../../../reports/trial/trial-data.ts';
import { drawnCalls, OBJECT_KINDS, runOnObject } from '../../../checker/object-histories.ts';
import { type ClientMove, type ModelSubject, playMoves, SUBJECTS } from '../../../checker/played-histories.ts';
import { type DrawnOperation, drawnOperation, runOnRegister } from '../../../checker/random-histories.ts';
import { buildLaggingHistory } from '../../../checker/sessions/lagging-store.ts';
import { seriesLength } from '../../../series-length.ts';
import {
  addsOfElements,
  allAdds,
  chainsOfWrites,
  type Referred,
  withReferred,
  writesOfValues,
} from '../../referred-writes.ts';

const RUNS = Number(process.env.BRUTE_FORCE_SEEDS ?? seriesLength({ suite: 30, nightly: 100 }));

/** For the other models, `addsOfElements`. It keeps nothing of locks and ids. */
const REFERRED: { readonly [model: string]: Referred } = {
  'cas-register': writesOfValues('write'),
  register: writesOfValues('write'),
  kv: writesOfValues('put'),
  'list-append': writesOfValues('w'),
  'rw-register': writesOfValues('w'),
  'multi-register': writesOfValues('w'),
  'long-fork': writesOfValues('w'),
  counter: allAdds,
  'pn-counter': allAdds,
  watch: (other) => (other.f === 'write' ? other : null),
  // A revision refers to all changes.
  etcd: (other) => (other.f === 'transaction' ? other : null),
  // "No dequeue or drain returned it" refers to the end of the drain.
  'total-queue': (other, named, all) =>
    other.f === 'dequeue' && other.result === null ? other : addsOfElements(other, named, all),
};

/** These sentences retell the core without places, or count what they leave to its picture. */
const TELLS_CORE = /no order explains this and|a long fork, in which|other reads? found|more operation|, …\)/;

/** Reads the operations off the sentence, in which each has its index as its place. */
function namedIn(data: TrialData, anomaly: Anomaly, detail: Detail): { fact: string; named: Operation[] } {
  const { lead: fact } = describeAnomaly(data, anomaly, detail);
  const loss = detail === 'brief' ? diagnoseAnomaly(data, anomaly).loss : null;
  // The story of a loss tells of two operations, but lists the places of the whole core.
  const text = loss === null ? fact : fact.replace(/\(<.*?\)/, `<${loss.write.index}><${loss.read?.index}>`);
  const isNamed = (index: number): boolean =>
    text.includes(`<${index}>`) || (TELLS_CORE.test(text) && anomaly.core.includes(index));
  return { fact, named: data.operations.filter(({ index }) => isNamed(index)) };
}

const line = ({ index, process, f, key, value, result, outcome, invokedAt, completedAt }: Operation): string =>
  `<${index}> ${process} ${key}: ${f} ${JSON.stringify([value, result])} @${invokedAt}-${completedAt} ${outcome}`;

async function expectProofs(histories: fc.Arbitrary<Operation[]>, options: JudgeOptions, numRuns = RUNS) {
  const isSequential = options.expect?.some((promise) => promise.startsWith('sequential'));
  const referred = isSequential ? chainsOfWrites : (REFERRED[String(options.model)] ?? addsOfElements);
  let sentences = 0;
  const isProved = async (operations: Operation[]): Promise<void> => {
    const verdict = await judge(operations, options);
    const data = { ...trialOfHistory('h', operations, verdict, {}, []), placeOf: (index: number) => `<${index}>` };
    // "No possible order" names no operation, and neither does the headline about a log.
    for (const anomaly of verdict.anomalies.filter(({ shape }) => shape !== 'no-order'))
      for (const detail of ['full', 'brief'] as const) {
        const { fact, named } = namedIn(data, anomaly, detail);
        if (named.length === 0 && detail === 'brief' && options.model === 'log') continue;
        const { outcome } = await judge(withReferred(named, operations, referred), options);
        const message = [fact, ...operations.map(line)].join('\n');
        expect(outcome, message).toBe('violation');
        expect(anomaly.core, message).toEqual(expect.arrayContaining(named.map(({ index }) => index)));
        sentences++;
      }
  };
  await fc.assert(fc.property(histories, isProved), { numRuns, endOnFailure: true });
  expect(sentences).toBeGreaterThan(0);
}

/** With slow writes, only reads show which value is the newer one. */
const withSlowWrites = (one: DrawnOperation, at: number): DrawnOperation =>
  at < 2
    ? { ...one, kind: 'write', a: at + 1, start: 0, length: 4 * one.length }
    : { ...one, length: 1, lie: 1 + (one.b % 2) };

test.each([
  ['any operations', (one: DrawnOperation) => one],
  ['slow writes', withSlowWrites],
])('a sentence about a register is a proof: %s', (_, change) => {
  const drawn = fc.array(drawnOperation(3), { minLength: 5, maxLength: 9 });
  return expectProofs(
    drawn.map((all) => runOnRegister(all.map(change))),
    { model: 'cas-register' },
    3 * RUNS,
  );
});

test.each(OBJECT_KINDS.map((kind) => [kind.name ?? kind.model, kind] as const))(
  'a sentence about a faulty object is a proof: %s',
  (_, kind) => {
    // With fewer errors, the first one is seldom the most obvious kind.
    const drawn = drawnCalls(12).map((all) => all.map((one) => (one.when % 3 > 0 ? { ...one, error: null } : one)));
    const options = { model: kind.model, ...(kind.initial !== null && { initial: kind.initial }) };
    return expectProofs(
      drawn.map((all) => runOnObject(kind, all, true)),
      options,
    );
  },
);

/** An unordered queue has no sentence but "No possible order", and lock-or-lease has only those of lease. */
const MODELS = OFFERED_MODELS.map(({ name }) => name).filter(
  (name) => !['unordered-queue', 'lock-or-lease'].includes(name),
);

test.each(MODELS)('a sentence about a forgetful store is a proof: %s', (model) => {
  const subject = SUBJECTS[model] as ModelSubject;
  const moves = fc.array(fc.constantFrom<ClientMove>('change', 'change', 'look', 'forget', 'stale'), {
    minLength: 4,
    maxLength: 12,
  });
  return expectProofs(
    moves.map((all) => playMoves(subject, all)),
    { model, ...subject.options },
    Math.max(20, Math.ceil(RUNS / 5)),
  );
});

test.each(WEAK_CONSISTENCY_MODELS)('a sentence about a weaker promise is a proof: %s', (promise) => {
  const keys = promise === 'sequential-across-keys' ? 2 : 1;
  const store = { operations: 16, clients: 3, keys, lag: 3, waitsFor: 'nothing', timeouts: 8 } as const;
  const histories = fc.nat().map((seed) => buildLaggingHistory(seed, { ...store, values: seed % 3 === 0 ? 4 : 0 }));
  return expectProofs(histories, { model: 'cas-register', expect: [promise] });
});

test.each(['list-append', 'rw-register'] as const)('a sentence about transactions is a proof: %s', (model) => {
  const histories = fc.nat().map((seed) =>
    drawHistory(model, createRandom(seed), 6)
      .toSorted((a, b) => Number(a.invokedAt) - Number(b.invokedAt))
      .map((one, index) => ({ ...one, index, f: 'txn', key: null, error: null, node: null }) as Operation),
  );
  return expectProofs(histories, { model });
});
