/** Sets, queues and stacks as Jepsen and Knossos record them. */

import { countLeading, groupBy } from '../../history/lists.ts';
import type { Json, Operation } from '../../history/operation.ts';
import {
  namesWithRole,
  type OperationRoles,
  PRIORITY_QUEUE,
  QUEUE,
  SET,
  STACK,
} from '../../history/operation-names.ts';
import { queueExplainers } from '../explain/queues.ts';
import { setAnomalies, setAnomaly } from '../explain/sets.ts';
import { type Model, type Value, VETTED } from '../porcupine-ts/src/model.ts';
import {
  NEWEST_FIRST,
  OLDEST_FIRST,
  priorityQueue,
  type QueueInput,
  queue,
  SMALLEST_FIRST,
  stack,
} from '../porcupine-ts/src/models/queues.ts';
import { set } from '../porcupine-ts/src/models/set.ts';
import type { CheckOperation } from '../porcupine-ts/src/operation.ts';
import { anyOrder } from '../porcupine-ts/src/queues/any-order.ts';
import { unambiguousDecider } from '../porcupine-ts/src/queues/intervals.ts';
import { ANY_ORDER } from '../porcupine-ts/src/queues/skipped.ts';
import { decideFirst } from '../porcupine-ts/src/search/decide.ts';
import { generalSearch } from '../porcupine-ts/src/search/general.ts';
import {
  anyForm,
  eventually,
  type HistoryModel,
  type Meaning,
  type OtherReading,
  perKey,
  wrongOperation,
} from './history-model.ts';
import { ORDERED } from './traits.ts';
import { expectedElements } from './whole/elements.ts';

export const setModel: HistoryModel = {
  name: 'set',
  summary: 'a set: add, remove or look up an element, or read all elements',
  conventions:
    'add v, remove v (result true or false: whether it changed anything, if reported), contains v → true or false, read → list',
  traits: { ...ORDERED, holds: 'set', readBack: 'list' },
  expectedForm(operation) {
    if (operation.f !== 'contains') return expectedElements(operation);
    return truthIn(operation.result) === null ? 'true or false' : null;
  },
  otherReadings: [eventually('g-set'), eventually('set-full')],
  explainers: { inWhole: [setAnomalies], ofCore: setAnomaly },
  functions: SET,
  takes: ['initial', 'nilReads'],
  recognises(operations) {
    const answers = answersOf(operations);
    return (
      answers.every((answer) => answer === null || Array.isArray(answer)) &&
      (answers.length === 0 || answers.some(Array.isArray))
    );
  },
  initial: null,
  byKey: false,
  checked: () => perKey(set()),
  meaning(operation): Meaning {
    const { f, key, value, result, outcome } = operation;
    if (f === 'read') {
      // A set may not exist before its first add, so treat null as empty.
      return { input: { f, key }, output: outcome === 'ok' ? (result ?? []) : undefined };
    }
    if (value === null) throw wrongOperation(operation, 'has no value', 'the element to add, remove or look up');
    const input = { f, key, value };
    return { input, output: outcome === 'ok' ? truthIn(result) : undefined };
  },
};

/** Some histories answer with the element and the truth value. */
function truthIn(result: Json): boolean | null {
  const answer = Array.isArray(result) ? result.at(-1) : result;
  return typeof answer === 'boolean' ? answer : null;
}

const queueLike = (functions: OperationRoles): Omit<HistoryModel, 'name' | 'summary' | 'traits' | 'checked'> => {
  const [put, take, peek] = (['puts', 'takes', 'reads'] as const).map((role) =>
    namesWithRole(functions, role).join(' or '),
  );
  return {
    conventions: `${put} v, ${take} → v, ${peek} → v; null if empty${functions !== STACK ? '; drain → [v, …], read as that many dequeues' : ''}`,
    expectedForm: anyForm,
    functions,
    takes: ['initial'],
    initial: null,
    byKey: true,
    meaning(operation): Meaning {
      const { f, key, value, result, outcome } = operation;
      if (functions[f] === 'puts') {
        if (value === null) throw wrongOperation(operation, 'has no value', 'the value to add');
        return { input: { f: 'put', key, value }, output: outcome === 'ok' ? null : undefined };
      }
      const input = { f: functions[f] === 'takes' ? 'take' : 'peek', key };
      return { input, output: outcome === 'ok' ? found(operation, result) : undefined };
    },
  };
};

/** Preprocessed ("completed") histories also store the result as the argument. */
function found(operation: Operation, result: Json): Value {
  return result ?? operation.value;
}

/** The results of the successful reads. */
export function answersOf(operations: readonly Operation[]): Json[] {
  return operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok').map(({ result }) => result);
}

const IN_ANY_ORDER: OtherReading = {
  options: { model: 'unordered-queue' },
  note: 'a violation only if the queue promises an order; without one it passes: --model unordered-queue',
};

const AT_LEAST_ONCE: OtherReading = {
  options: { model: 'total-queue' },
  note: 'no element was lost; if that is the whole promise, it passes: --model total-queue',
};

export const queueModel: HistoryModel = {
  ...queueLike(QUEUE),
  name: 'queue',
  summary: 'a queue: first in, first out',
  traits: { ...ORDERED, holds: 'queue', readBack: 'value' },
  otherReadings: [IN_ANY_ORDER, AT_LEAST_ONCE],
  explainers: queueExplainers(OLDEST_FIRST),
  checked: () => perKey(queue()),
};

export const stackModel: HistoryModel = {
  ...queueLike(STACK),
  name: 'stack',
  summary: 'a stack: last in, first out',
  traits: { ...ORDERED, holds: 'stack', readBack: 'value' },
  explainers: queueExplainers(NEWEST_FIRST),
  checked: () => perKey(stack()),
};

export const priorityQueueModel: HistoryModel = {
  ...queueLike(PRIORITY_QUEUE),
  name: 'priority-queue',
  summary: 'a priority queue: the smallest first, by number or else by text',
  traits: { ...ORDERED, holds: 'queue', readBack: 'value' },
  explainers: queueExplainers(SMALLEST_FIRST),
  checked: () => perKey(priorityQueue()),
};

/** The sorted elements, and the number of takes with unknown outcome. Each such take may have removed any element. */
interface Heap {
  readonly elements: readonly string[];
  readonly unknown: number;
}

type QueueCall = CheckOperation<QueueInput, Value>;

/**
 * An unordered queue: each element is taken at most once, and an empty result is legal only if the queue may be empty.
 */
const inAnyOrder: Model<Heap, QueueInput, Value> = {
  name: 'unordered-queue',
  [VETTED]: true,
  init: () => ({ elements: [], unknown: 0 }),
  step({ elements, unknown }, input, output) {
    if (input.f === 'put') return { elements: [...elements, JSON.stringify(input.value)].sort(), unknown };
    if (output === undefined) return { elements, unknown: unknown + (input.f === 'take' ? 1 : 0) };
    if (output === null)
      return elements.length > unknown ? undefined : { elements: [], unknown: unknown - elements.length };
    const at = elements.indexOf(JSON.stringify(output));
    if (at < 0) return undefined;
    return input.f === 'take' ? { elements: elements.toSpliced(at, 1), unknown } : { elements, unknown };
  },
  key: ({ elements, unknown }) => JSON.stringify([unknown, elements]),
  specialised(timeline, relaxation) {
    const decide = relaxation === undefined ? unambiguousDecider(timeline, anyOrder) : null;
    return decide && decideFirst('intervals of values', timeline, decide, () => generalSearch(inAnyOrder, timeline));
  },
  /** Checks each element separately, except those that may have been there when an operation found the queue empty. */
  partition(operations) {
    const endOf = ({ return: end }: QueueCall): number => end ?? Infinity;
    const empties = operations
      .filter(({ input, output }) => input.f !== 'put' && output === null)
      .sort((a, b) => a.call - b.call);
    const latestEnds: number[] = [];
    for (const empty of empties) latestEnds.push(Math.max(endOf(empty), latestEnds.at(-1) ?? -Infinity));
    const meetsEmpty = (calls: readonly QueueCall[]): boolean => {
      // A put that timed out need not have happened, unless somebody saw its element.
      if (calls.every((one) => one.input.f === 'put' && one.return === null)) return false;
      const left = calls.reduce((sum, { input: { f } }) => sum + Number(f === 'put') - Number(f === 'take'), 0);
      const gone = left === 0 ? calls.reduce((last, one) => Math.max(last, endOf(one)), -Infinity) : Infinity;
      const latest = latestEnds[countLeading(empties, ({ call }) => call <= gone) - 1] ?? -Infinity;
      return calls.some(({ call }) => call <= latest);
    };
    // Takes with unknown outcome contradict nothing, so they count as one more element.
    const elementOf = ({ input, output }: QueueCall): string =>
      JSON.stringify(input.f === 'put' ? input.value : output) ?? 'unknown';
    const together = new Set<string>();
    if (empties.length > 0)
      for (const [element, calls] of groupBy(operations, elementOf)) if (meetsEmpty(calls)) together.add(element);
    const parts = groupBy(operations, (one) => (together.has(elementOf(one)) ? '' : elementOf(one)));
    return Array.from(parts, ([key, part]) => ({ key, operations: part }));
  },
};

export const unorderedQueueModel: HistoryModel = {
  ...queueLike(QUEUE),
  name: 'unordered-queue',
  summary: 'a queue that returns each element once, in any order',
  traits: { ...ORDERED, holds: 'queue', readBack: 'value' },
  otherReadings: [AT_LEAST_ONCE],
  explainers: queueExplainers(ANY_ORDER),
  checked: () => perKey(inAnyOrder),
};
