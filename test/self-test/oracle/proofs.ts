/**
 * Decides which of the store's wrong answers its clients can prove wrong. An answer may never arrive, and concurrency
 * may excuse it. The rules are few, and share no code with the checker. They miss some proofs, which only makes the
 * self-test more lenient.
 *
 * They need no clock. A connection has one request open at a time, and is replaced after a timeout. So its next request
 * shows that the answer has arrived, and each request lies between its connection's previous and next entries in the
 * journal.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../../history/operation.ts';
import type { Workload } from '../case.ts';
import { GARBAGE, INVENTED, listIn, type TransactionStep, workloadOf } from '../store/data-types.ts';
import type { Answer } from '../store/journal.ts';

export interface Proofs {
  /** An answer of the right form that contradicts others. */
  readonly contradiction: Answer | null;
  readonly garbage: Answer | null;
}

/** Positions in the journal. `arrivedBy` is infinite if the answer may have been lost. */
interface Placed extends Answer {
  readonly at: number;
  readonly sentAfter: number;
  readonly arrivedBy: number;
}

/**
 * Without connections there is no certainty. A request is taken to overlap this many others, and several answers must
 * be wrong.
 */
const ANONYMOUS = { overlap: 15, wrongAnswers: 8 };

export function proofsIn(answers: readonly Answer[]): Proofs {
  const workload = workloadIn(answers);
  const placed = placedInTime(answers);
  const hasDeletes = answers.some(({ f }) => f === 'delete');
  const needed = answers.some(({ client }) => client === null) ? ANONYMOUS.wrongAnswers : 1;
  const suspects = placed.filter((one) => hasArrived(one) && (one.isWrong || one.isLost));
  const proved = (isProof: (answer: Placed) => boolean): Answer | null => {
    let found = 0;
    const last = suspects.find((one) => isProof(one) && ++found === needed);
    return answers[last?.at ?? -1] ?? null;
  };
  const contradicts = (answer: Placed): boolean => {
    if (workload === null || isGarbage(answer)) return false;
    // A delete that timed out on its way to the store excuses any empty read.
    if (hasDeletes && answer.result === null) return false;
    if (JSON.stringify(answer.result).includes(String(INVENTED))) return true;
    return RULES[workload](
      answer,
      placed.filter((other) => other !== answer && other.key === answer.key && !isGarbage(other)),
    );
  };
  return { contradiction: proved(contradicts), garbage: proved(isGarbage) };
}

export const workloadIn = (answers: readonly Answer[]): Workload | null =>
  answers.map(workloadOf).find(Boolean) ?? null;

function placedInTime(answers: readonly Answer[]): Placed[] {
  const latest = new Map<string, { readonly at: number; arrivedBy: number }>();
  return answers.map((answer, at) => {
    if (answer.client === null)
      return { ...answer, at, sentAfter: at - ANONYMOUS.overlap, arrivedBy: at + ANONYMOUS.overlap };
    const previous = latest.get(answer.client);
    if (previous !== undefined) previous.arrivedBy = at;
    const placed = { ...answer, at, sentAfter: previous?.at ?? -1, arrivedBy: Number.POSITIVE_INFINITY };
    latest.set(answer.client, placed);
    return placed;
  });
}

const hasArrived = ({ arrivedBy }: Placed): boolean => Number.isFinite(arrivedBy);
const isGarbage = ({ result }: Answer): boolean => isDeepStrictEqual(result, GARBAGE);
const precedes = (a: Placed, b: Placed): boolean =>
  a.client !== null && a.client === b.client ? a.at < b.at : a.arrivedBy <= b.sentAfter;
const hasDuplicates = (list: readonly unknown[]): boolean => new Set(list).size < list.length;

/** The arguments of the operations `f` that were acknowledged before `answer` was asked for. */
const earlier = (f: string, answer: Placed, others: readonly Placed[]): Json[] =>
  others.filter((other) => other.f === f && precedes(other, answer)).map(({ value }) => value);

const isGivenTwice: Rule = ({ f, result }, others) =>
  result !== null && others.some((other) => other.f === f && other.result === result && hasArrived(other));

const misrepresents = (shown: readonly Json[], added: readonly Json[]): boolean =>
  hasDuplicates(shown) || added.some((element) => !shown.includes(element));

function writtenBy({ f, value, result }: Answer): Json | undefined {
  if (f === 'write') return value;
  if (f === 'delete') return null;
  return f === 'cas' && result === true ? listIn(value)[1] : undefined;
}

const listWrittenValues = ({ result }: Answer): Json[] => listIn(result).flatMap((event) => listIn(event)[2] ?? []);

function disagreeOnRevision(one: Answer, other: Answer): boolean {
  const listWrites = ({ result }: Answer) =>
    listIn(result)
      .map(listIn)
      .filter(([, , value]) => value !== null);
  const revisions = new Map(listWrites(other).map(([revision, , value]) => [value, revision]));
  return listWrites(one).some(([revision, , value]) => (revisions.get(value) ?? revision) !== revision);
}

/** `others` are the other answers about the same key. */
type Rule = (answer: Placed, others: readonly Placed[]) => boolean;

const RULES: Readonly<Record<Workload, Rule>> = {
  register(answer, others) {
    if (answer.f !== 'read') return false;
    const writes = others.filter((other) => writtenBy(other) !== undefined && precedes(other, answer));
    if (answer.result === null) return writes.length > 0;
    const source = writes.find((write) => writtenBy(write) === answer.result);
    return source !== undefined && writes.some((write) => precedes(source, write));
  },
  set: (answer, others) => answer.f === 'read' && misrepresents(listIn(answer.result), earlier('add', answer, others)),
  counter: (answer, others) =>
    answer.f === 'read' &&
    answer.key !== null &&
    Number(answer.result) < earlier('inc', answer, others).reduce((sum: number, amount) => sum + Number(amount), 0),
  queue: isGivenTwice,
  log: (answer, others) =>
    answer.f === 'append'
      ? isGivenTwice(answer, others)
      : hasDuplicates(listIn(answer.result).map((pair) => listIn(pair)[1])),
  kv: (answer, others) =>
    misrepresents(String(answer.result ?? '').match(/\S+ /g) ?? [], earlier('append', answer, others)),
  // Reads may be stale, but none will ever show this element.
  'g-set': ({ isLost }) => isLost,
  'unique-ids': isGivenTwice,
  watch(answer, others) {
    if (answer.f === 'watch')
      return (
        hasDuplicates(listWrittenValues(answer)) ||
        others.some((other) => hasArrived(other) && disagreeOnRevision(answer, other))
      );
    // A watch from the beginning has reached a later write, and so has passed the lost one.
    const later = others.filter((other) => other.f === 'write' && precedes(answer, other));
    const passesIt = (watch: Placed): boolean =>
      listIn(watch.value)[1] === 0 &&
      later.some(({ value }) => listWrittenValues(watch).includes(listIn(value)[1] ?? null));
    const watches = others.filter((other) => other.f === 'watch' && hasArrived(other));
    return answer.f === 'write' && answer.isLost && watches.some(passesIt);
  },
  // A scan reads each key of its range. A delete that timed out on its way may excuse a missing key.
  scan(answer, others) {
    if (answer.f !== 'scan') return false;
    const [from, to] = answer.value as [string, string];
    const found = new Map(answer.result as [string, Json][]);
    const changes = others.filter(({ f }) => f !== 'scan');
    const keys = new Set(changes.map(({ value }) => String(listIn(value)[0])));
    return [...keys].some((key) => {
      if (key < from || key >= to || (!found.has(key) && changes.some(({ f }) => f === 'delete'))) return false;
      const ofKey = changes.filter(({ value }) => listIn(value)[0] === key);
      const plain = ofKey.map((change) => ({ ...change, value: listIn(change.value)[1] ?? null }));
      return RULES.register({ ...answer, f: 'read', result: found.get(key) ?? null }, plain);
    });
  },
  // Two holders cannot be proved without a clock, but one token for two owners can.
  lease: (answer, others) =>
    typeof answer.result === 'number' &&
    isGivenTwice(
      answer,
      others.filter(({ value }) => value !== answer.value),
    ),
  'list-append'(answer, others) {
    const steps = earlier('txn', answer, others).flat() as TransactionStep[];
    const appendedTo = (list: string): Json[] =>
      steps.filter(([f, key]) => f === 'append' && key === list).map(([, , element]) => element);
    return (answer.result as TransactionStep[]).some(
      ([f, key, shown]) => f === 'r' && misrepresents(listIn(shown), appendedTo(key)),
    );
  },
};
