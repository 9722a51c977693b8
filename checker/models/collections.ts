/**
 * The models of linearizable sets, queues and stacks. Each translates operations, as Jepsen and Knossos record them,
 * for a state machine of porcupine-ts. history-model.ts describes the fields, and registry.ts lists the models.
 */

import { countLeading } from '../../history/lists.ts';
import type { Json, Operation } from '../../history/operation.ts';
import {
  namesWithRole,
  type OperationRoles,
  PRIORITY_QUEUE,
  QUEUE,
  SET,
  STACK,
} from '../../history/operation-names.ts';
import { createQueueExplainers } from '../explain/queues.ts';
import { classifySetCore, findSetAnomalies } from '../explain/sets.ts';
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
import { findBagOrder } from '../porcupine-ts/src/queues/bag-order.ts';
import { createUnambiguousDecider } from '../porcupine-ts/src/queues/intervals.ts';
import { ANY_ORDER } from '../porcupine-ts/src/queues/skipped.ts';
import { decideFirst } from '../porcupine-ts/src/search/decide.ts';
import { createGeneralSearch } from '../porcupine-ts/src/search/general.ts';
import { interpretRefusedInsertions } from '../refusals.ts';
import {
  acceptAnyForm,
  createOperationError,
  type HistoryModel,
  partitionByKey,
  type TranslatedOperation,
} from './history-model.ts';
import { ANSWER, ARGUMENT, ARGUMENT_AND_ANSWER } from './judged-parts.ts';
import { TOTAL_ORDER_TRAITS } from './traits.ts';
import { checkListReadForm } from './whole/elements.ts';

const ELEMENT_AND_FLAG = { argument: true, answer: ({ result }: Operation) => parseBooleanResult(result) !== null };

export const setModel: HistoryModel = {
  name: 'set',
  summary: 'a set: add, remove or look up an element, or read all elements',
  conventions:
    'add v, remove v (result true or false: whether it changed anything, if reported), contains v → true or false, read → list',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'set', readBack: 'list' },
  reads: { add: ELEMENT_AND_FLAG, remove: ELEMENT_AND_FLAG, contains: ARGUMENT_AND_ANSWER, read: ANSWER },
  expectedForm(operation) {
    if (operation.f !== 'contains') return checkListReadForm(operation);
    return parseBooleanResult(operation.result) === null ? 'true or false' : null;
  },
  weakerModels: 'if reads need only be eventually consistent, pass --model g-set or set-full',
  explainers: { scanners: [findSetAnomalies], classifyCore: classifySetCore },
  functions: SET,
  acceptedOptions: ['initial', 'nilReads'],
  recognises(operations) {
    const answers = readResultsOf(operations);
    return (
      answers.every((answer) => answer === null || Array.isArray(answer)) &&
      (answers.length === 0 || answers.some(Array.isArray))
    );
  },
  initial: null,
  byKey: false,
  hasIndependentElements: (operations) => operations.every(({ f }) => f !== 'read'),
  createStateMachine: () => partitionByKey(set()),
  translate(operation): TranslatedOperation {
    const { f, key, value, result, outcome } = operation;
    if (f === 'read') {
      // A set may not exist before its first add, so treat null as empty.
      return { input: { f, key }, output: outcome === 'ok' ? (result ?? []) : undefined };
    }
    if (value === null) throw createOperationError(operation, 'has no value', 'the element to add, remove or look up');
    const input = { f, key, value };
    return { input, output: outcome === 'ok' ? parseBooleanResult(result) : undefined };
  },
};

/** Some histories answer with the element and the truth value. */
function parseBooleanResult(result: Json): boolean | null {
  const answer = Array.isArray(result) ? result.at(-1) : result;
  return typeof answer === 'boolean' ? answer : null;
}

/** The fields that queues and stacks share. Their operations are all translated to put, take and peek. */
const buildQueueFields = (
  functions: OperationRoles,
): Omit<HistoryModel, 'name' | 'summary' | 'traits' | 'createStateMachine'> => {
  const [put, take, peek] = (['puts', 'takes', 'reads'] as const).map((role) =>
    namesWithRole(functions, role).join(' or '),
  );
  return {
    conventions: `${put} v, ${take} → v, ${peek} → v; null if empty${functions !== STACK ? '; drain → [v, …], read as that many dequeues' : ''}`,
    reads: Object.fromEntries(
      Object.entries(functions).map(([f, role]) => [f, role === 'puts' ? ARGUMENT : ARGUMENT_AND_ANSWER]),
    ),
    interpretAnswers: interpretRefusedInsertions,
    expectedForm: acceptAnyForm,
    functions,
    acceptedOptions: ['initial'],
    initial: null,
    byKey: true,
    translate(operation): TranslatedOperation {
      const { f, key, value, result, outcome } = operation;
      if (functions[f] === 'puts') {
        if (value === null) throw createOperationError(operation, 'has no value', 'the value to add');
        return { input: { f: 'put', key, value }, output: outcome === 'ok' ? null : undefined };
      }
      const input = { f: functions[f] === 'takes' ? 'take' : 'peek', key };
      return { input, output: outcome === 'ok' ? returnedElementOf(operation, result) : undefined };
    },
  };
};

/** Preprocessed ("completed") histories also store the result as the argument. */
function returnedElementOf(operation: Operation, result: Json): Value {
  return result ?? operation.value;
}

/** The results of the successful reads. */
export function readResultsOf(operations: readonly Operation[]): Json[] {
  return operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok').map(({ result }) => result);
}

const AT_LEAST_ONCE = 'if the queue promises only to lose nothing, pass --expect at-least-once';

export const queueModel: HistoryModel = {
  ...buildQueueFields(QUEUE),
  name: 'queue',
  summary: 'a queue: first in, first out',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'queue', readBack: 'value' },
  weakerModels: `if elements may come out in any order, pass --model unordered-queue; ${AT_LEAST_ONCE}`,
  explainers: createQueueExplainers(OLDEST_FIRST),
  createStateMachine: () => partitionByKey(queue()),
};

export const stackModel: HistoryModel = {
  ...buildQueueFields(STACK),
  name: 'stack',
  summary: 'a stack: last in, first out',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'stack', readBack: 'value' },
  explainers: createQueueExplainers(NEWEST_FIRST),
  createStateMachine: () => partitionByKey(stack()),
};

export const priorityQueueModel: HistoryModel = {
  ...buildQueueFields(PRIORITY_QUEUE),
  name: 'priority-queue',
  summary: 'a priority queue: the smallest first, by number or else by text',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'queue', readBack: 'value' },
  explainers: createQueueExplainers(SMALLEST_FIRST),
  createStateMachine: () => partitionByKey(priorityQueue()),
};

/** The sorted elements, and the number of takes with unknown outcome. Each such take may have removed any element. */
interface Multiset {
  readonly elements: readonly string[];
  readonly indeterminateTakes: number;
}

type QueueCall = CheckOperation<QueueInput, Value>;

/**
 * An unordered queue: each element is taken at most once, and an empty result is legal only if the queue may be empty.
 */
const unorderedQueue: Model<Multiset, QueueInput, Value> = {
  name: 'unordered-queue',
  // A built-in model needs none of the runtime checks that guard a user's.
  [VETTED]: true,
  init: () => ({ elements: [], indeterminateTakes: 0 }),
  step({ elements, indeterminateTakes }, input, output) {
    if (input.f === 'put') return { elements: [...elements, JSON.stringify(input.value)].sort(), indeterminateTakes };
    if (output === undefined)
      return { elements, indeterminateTakes: indeterminateTakes + (input.f === 'take' ? 1 : 0) };
    // An empty result is legal only if indeterminate takes can have removed every element, which uses them up.
    if (output === null)
      return elements.length > indeterminateTakes
        ? undefined
        : { elements: [], indeterminateTakes: indeterminateTakes - elements.length };
    const at = elements.indexOf(JSON.stringify(output));
    if (at < 0) return undefined;
    return input.f === 'take'
      ? { elements: elements.toSpliced(at, 1), indeterminateTakes }
      : { elements, indeterminateTakes };
  },
  key: ({ elements, indeterminateTakes }) => JSON.stringify([indeterminateTakes, elements]),
  // Tries a direct decision before the general search. It is exact only for the unmodified problem, so it is skipped
  // when the checker asks for a relaxed one.
  specialised(timeline, relaxation) {
    const decide = relaxation === undefined ? createUnambiguousDecider(timeline, findBagOrder) : null;
    return (
      decide &&
      decideFirst('intervals of values', timeline, decide, () => createGeneralSearch(unorderedQueue, timeline))
    );
  },
  /** Checks each element separately, except those that may have been there when an operation found the queue empty. */
  partition(operations) {
    const endOf = ({ return: end }: QueueCall): number => end ?? Infinity;
    const emptyResults = operations
      .filter(({ input, output }) => input.f !== 'put' && output === null)
      .sort((a, b) => a.call - b.call);
    /** The running maximum of the return times of `emptyResults`. */
    const latestEnds: number[] = [];
    for (const empty of emptyResults) latestEnds.push(Math.max(endOf(empty), latestEnds.at(-1) ?? -Infinity));
    const overlapsEmptyResult = (calls: readonly QueueCall[]): boolean => {
      // A put that timed out need not have happened, unless somebody saw its element.
      if (calls.every((operation) => operation.input.f === 'put' && operation.return === null)) return false;
      const remaining = calls.reduce((sum, { input: { f } }) => sum + Number(f === 'put') - Number(f === 'take'), 0);
      const goneAt =
        remaining === 0 ? calls.reduce((last, operation) => Math.max(last, endOf(operation)), -Infinity) : Infinity;
      // The last return of an empty result that was invoked before the element was certainly gone.
      const latest = latestEnds[countLeading(emptyResults, ({ call }) => call <= goneAt) - 1] ?? -Infinity;
      return calls.some(({ call }) => call <= latest);
    };
    // Indeterminate takes contradict nothing, so they are grouped as if they shared one more element.
    const elementOf = ({ input, output }: QueueCall): string =>
      JSON.stringify(input.f === 'put' ? input.value : output) ?? 'unknown';
    const jointElements = new Set<string>();
    if (emptyResults.length > 0)
      for (const [element, calls] of Map.groupBy(operations, elementOf))
        if (overlapsEmptyResult(calls)) jointElements.add(element);
    const parts = Map.groupBy(operations, (operation) =>
      jointElements.has(elementOf(operation)) ? '' : elementOf(operation),
    );
    return Array.from(parts, ([key, part]) => ({ key, operations: part }));
  },
};

export const unorderedQueueModel: HistoryModel = {
  ...buildQueueFields(QUEUE),
  name: 'unordered-queue',
  summary: 'a queue that returns each element once, in any order',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'queue', readBack: 'value' },
  weakerModels: AT_LEAST_ONCE,
  explainers: createQueueExplainers(ANY_ORDER),
  createStateMachine: () => partitionByKey(unorderedQueue),
};
