/**
 * The models that can judge a history, and the translation of recorded operations for porcupine-ts. The outcomes mean:
 *
 * - ok: the operation took effect between invocation and completion, with the recorded result.
 * - info: it may have taken effect at any time after its invocation, or never, so it has no return time. An info read
 *   carries no information and is omitted.
 * - fail: it definitely had no effect, and is omitted. The exception is a compare-and-set that *we* recorded with the
 *   error "mismatch". The state machine applied it, between invocation and completion, to a register that did not hold
 *   the expected value. The checker receives it as an operation that returned "did not match" and changed nothing. This
 *   is sound: the client reports a mismatch only if the state machine returned one, and a session applies each command
 *   once, so the response reflects a moment after the invocation. In a third-party history a compare-and-set may have
 *   failed for any reason, so it constrains nothing.
 */

import { type Json, KEY_ABSENT_ERROR, type Operation } from '../../history/operation.ts';
import {
  CAS_REGISTER,
  collectFunctionNames,
  isRead,
  isReadOnly,
  KV,
  PUT_IF_VERSION,
  REGISTER,
} from '../../history/operation-names.ts';
import type { Expectation } from '../expectations.ts';
import { findRefusedCas, findRegisterAnomalies } from '../explain/registers.ts';
import { findTextAnomalies } from '../explain/texts.ts';
import { classifyTransactionCore } from '../explain/transactions.ts';
import { separateMalformed } from '../malformed.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import { type KvInput, type KvStep, kv } from '../porcupine-ts/src/models/kv.ts';
import { casRegister, register } from '../porcupine-ts/src/models/register.ts';
import { requireNotListAppend } from '../transactions/list-append-guard.ts';
import { TRANSACTION_MODELS } from '../transactions/models.ts';
import { priorityQueueModel, queueModel, setModel, stackModel, unorderedQueueModel } from './collections.ts';
import { counterModel, mutexModel, semaphoreModel } from './counters-and-locks.ts';
import { etcdModel } from './etcd/model.ts';
import { findModelName, listFunctions, useModelNames } from './function-names.ts';
import {
  acceptAnyForm,
  createOperationError,
  type HistoryModel,
  ModelError,
  type NamedModel,
  partitionByKey,
  shortJson,
  stripColon,
  supportsFunction,
} from './history-model.ts';
import { acceptInitialWrites } from './initial-values.ts';
import { ANSWER, ARGUMENT, ARGUMENT_AND_ANSWER } from './judged-parts.ts';
import { interpretUpdateAnswers } from './kv/answers.ts';
import { interpretAppendAnswers } from './kv/appends.ts';
import { addExistenceChecks, saysExisted } from './kv/existence.ts';
import { versionedKvModel } from './kv/versions.ts';
import { leaseModel } from './lease/lease.ts';
import { lockOrLeaseModel } from './lease/lock-or-lease.ts';
import { isObservedMismatch } from './mismatch.ts';
import { fencedLockModel, uniqueIdsModel } from './services.ts';
import { type ModelTraits, TOTAL_ORDER_TRAITS, UNKNOWN_TRAITS } from './traits.ts';
import { adaptUserModel } from './user/adapter.ts';
import type { UserModel } from './user/user-model.ts';
import { watchModel } from './watch/model.ts';
import { bankModel } from './whole/bank.ts';
import { CONVERGENCE_MODELS } from './whole/convergence.ts';
import { echoModel } from './whole/echo.ts';
import { jobsModel } from './whole/jobs.ts';
import { logModel } from './whole/log.ts';
import { orderedMapModel, orderedMapSnapshotModel } from './whole/ordered-map.ts';
import { setFullModel } from './whole/set-full.ts';
import { totalQueueModel } from './whole/total-queue.ts';
import type { WholeModel } from './whole/whole-model.ts';

const EXISTED = { argument: false, answer: saysExisted };
const ARGUMENT_AND_EXISTED = { ...EXISTED, argument: true };

const registerModel: HistoryModel = {
  name: 'register',
  summary: 'registers without compare-and-set',
  conventions: 'read → v, write v, delete',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'value', readBack: 'value' },
  reads: { read: ANSWER, write: ARGUMENT },
  expectedForm: acceptAnyForm,
  explainers: { scanners: [findRegisterAnomalies] },
  functions: REGISTER,
  acceptedOptions: ['initial', 'nilReads', 'sessions'],
  initial: null,
  byKey: true,
  hasRegisters: true,
  createStateMachine: (initial) => partitionByKey(register({ initial })),
  translate(operation) {
    const { f, key, result, outcome } = operation;
    if (f === 'delete') return { input: { f: 'write', key, value: null }, output: outcome === 'ok' ? null : undefined };
    // A read or write is its own input, which saves an object per operation.
    if (f !== 'cas') return { input: operation, output: outcome !== 'ok' ? undefined : f === 'read' ? result : null };
    if (operation.error === KEY_ABSENT_ERROR) return { input: { f: 'read', key }, output: null };
    const { expected, value } = parseCasArguments(operation);
    return { input: { f, key, expected, value }, output: casOutput(operation) };
  },
};

const casRegisterModel: HistoryModel = {
  ...registerModel,
  name: 'cas-register',
  synonym: 'lin-kv',
  summary: 'registers, one per key, with compare-and-set',
  conventions: 'read → v, write v, cas [expected, new], delete; a cas that did not match fails, or returns false',
  explainers: { scanners: [findRegisterAnomalies], classifyCore: findRefusedCas },
  functions: CAS_REGISTER,
  reads: { read: ANSWER, write: ARGUMENT_AND_EXISTED, cas: ARGUMENT_AND_ANSWER, delete: EXISTED },
  interpretAnswers: (operations, options) => interpretUpdateAnswers(casRegisterModel, operations, options),
  specialiseFor: (operations) =>
    operations.some(saysExisted) ? addExistenceChecks(casRegisterModel) : casRegisterModel,
  createStateMachine: (initial) => partitionByKey(casRegister({ initial })),
};

const kvModel: HistoryModel = {
  name: 'kv',
  summary: 'a key-value store: get, put, append, cas, delete and txn; keys of one transaction are judged together',
  conventions:
    'with a key: get → v, put v, append text, cas [expected, new] → true or false, delete; txn [["put", key, v], …] → list',
  traits: { ...TOTAL_ORDER_TRAITS, holds: 'value', readBack: 'text' },
  reads: {
    get: ANSWER,
    put: ARGUMENT_AND_EXISTED,
    append: { argument: true, answer: ({ result }) => typeof result === 'string' },
    cas: ARGUMENT_AND_ANSWER,
    delete: EXISTED,
    txn: { argument: true, answer: areStepResultsJudged },
  },
  expectedForm: acceptAnyForm,
  explainers: {
    scanners: [findRegisterAnomalies, findTextAnomalies],
    classifyCore: (part, core) => findRefusedCas(part, core) ?? classifyTransactionCore(part, core),
  },
  functions: KV,
  reviseAnswers: (operations, options) => interpretAppendAnswers(kvModel, operations, options),
  interpretAnswers: (operations, options) => interpretUpdateAnswers(kvModel, operations, options),
  specialiseFor(operations) {
    if (collectFunctionNames(operations).has(PUT_IF_VERSION)) return versionedKvModel;
    return operations.some(saysExisted) ? addExistenceChecks(kvModel) : kvModel;
  },
  acceptedOptions: ['initial', 'nilReads', 'sessions'],
  initial: null,
  byKey: false,
  hasRegisters: true,
  createStateMachine: (initial) => partitionByKey(kv({ initial }), storeNameOf),
  validateHistory(operations) {
    requireNotListAppend(operations);
    if (operations.every(({ f }) => f === 'txn')) return;
    const keyed = operations.find(({ f, key }) => f === 'txn' && key !== null);
    if (keyed !== undefined)
      throw createOperationError(
        keyed,
        `has the key ${JSON.stringify(keyed.key)}, which would select a separate store, but the history also has plain operations`,
        'a transaction without a key, or a history of transactions only',
      );
  },
  translate(operation) {
    const { f, result, outcome } = operation;
    if (f === 'txn') {
      const steps = parseKvSteps(operation);
      return {
        input: { f, key: operation.key, steps },
        output: outcome === 'ok' ? parseStepResults(steps, operation) : undefined,
      };
    }
    const key = operation.key;
    if (key === null) throw createOperationError(operation, 'has no key', 'a key: the model kv needs it');
    const output = outcome !== 'ok' ? undefined : f === 'get' ? result : f === 'append' ? textOrNull(result) : null;
    if (f === 'cas') {
      const { expected, value } = parseCasArguments(operation);
      return { input: { f, key, expected, value }, output: casOutput(operation) };
    }
    return { input: buildKvStep(operation, f, key, operation.value), output };
  },
};

/** A transaction's key selects one of several independent stores. Any other operation's key is a key within a store. */
function storeNameOf(input: KvInput): string | null {
  return input.f === 'txn' ? (input as KvInput & { readonly key: string | null }).key : null;
}

/** The models of linearizable objects, in the order in which --help lists them. */
export const LINEARIZABLE_MODELS: readonly HistoryModel[] = [
  casRegisterModel,
  registerModel,
  kvModel,
  setModel,
  counterModel,
  queueModel,
  stackModel,
  priorityQueueModel,
  unorderedQueueModel,
  fencedLockModel,
  lockOrLeaseModel,
  mutexModel,
  semaphoreModel,
  uniqueIdsModel,
  etcdModel,
];

/** The models that judge a history as a whole. "auto" asks their `recognises` first. */
const WHOLE_MODELS: readonly WholeModel[] = [
  ...TRANSACTION_MODELS,
  bankModel,
  ...CONVERGENCE_MODELS,
  setFullModel,
  totalQueueModel,
  logModel,
  watchModel,
  echoModel,
  jobsModel,
  leaseModel,
  orderedMapModel,
  orderedMapSnapshotModel,
].map(acceptInitialWrites);

/** The models that users can choose from, with their descriptions. */
export const OFFERED_MODELS: readonly NamedModel[] = [...LINEARIZABLE_MODELS, ...WHOLE_MODELS];

const BY_NAME: ReadonlyMap<string, NamedModel> = new Map([
  ...OFFERED_MODELS.map((model) => [model.name, model] as const),
  ...OFFERED_MODELS.flatMap((model) => (model.synonym === undefined ? [] : [[model.synonym, model] as const])),
]);

export const MODEL_NAMES: readonly string[] = [...BY_NAME.keys()];

/** Undefined for a user's model, and for "auto". */
export const findBuiltInModel = (model: string | UserModel): NamedModel | undefined =>
  typeof model === 'string' ? BY_NAME.get(model) : undefined;

/** For the model that a spec or a verdict names. */
export const modelTraits = (model: string | UserModel): ModelTraits =>
  findBuiltInModel(model)?.traits ?? UNKNOWN_TRAITS;

/** A queue that promises only to deliver at least once is judged as a total queue. */
export const chooseModelFor = (name: string, expect: readonly Expectation[] = []): string =>
  expect.includes('at-least-once') && modelTraits(name).holds === 'queue' ? totalQueueModel.name : name;

export const isBuiltInModel = (name: string): boolean => name === 'auto' || MODEL_NAMES.includes(name);

/** A user's model or judge under its name, or as "your counter" if a built-in model has that name. */
export function createUserModel(name: string, definition: UserModel['own']): UserModel {
  return { name: isBuiltInModel(name) ? `your ${name}` : name, own: definition };
}

/** Looks up a model of either kind. Throws ModelError if there is none of this name, or if none fits the history. */
export function resolveModel(
  requested: string | UserModel,
  operations: readonly Operation[] = [],
  expect: readonly Expectation[] = [],
): HistoryModel | WholeModel {
  if (typeof requested !== 'string') return adaptUserModel(requested, operations);
  const name = BY_NAME.get(requested)?.name ?? requested;
  const model =
    name === 'auto'
      ? detectModel(operations)
      : (WHOLE_MODELS.find((whole) => whole.name === name) ?? findLinearizableModel(name));
  if (chooseModelFor(model.name, expect) !== model.name) return resolveModel(totalQueueModel.name);
  return 'judge' in model ? model : (model.specialiseFor?.(useModelNames(model, operations)) ?? model);
}

/** Throws ModelError if no linearizable object has this name. */
export function findLinearizableModel(name: string): HistoryModel {
  const found = LINEARIZABLE_MODELS.find((model) => model.name === name);
  if (found !== undefined) return found;
  throw new ModelError(`unknown model "${name}"; available: auto, ${MODEL_NAMES.join(', ')}`);
}

/**
 * Takes the first model that knows all of the history's functions, and recognises the history if others know them too.
 * Throws ModelError if no model fits.
 */
function detectModel(operations: readonly Operation[]): HistoryModel | WholeModel {
  const recognised = WHOLE_MODELS.find((model) => model.recognises?.(operations));
  if (recognised !== undefined) return recognised;
  const used = [...collectFunctionNames(operations)];
  // Maps and lists may be registers, sets, counters or accounts.
  if (used.every(isRead) && operations.some(({ result }) => typeof result === 'object' && result !== null))
    throw new ModelError('reads alone do not show what the store holds: name its model, as in --model bank');
  const candidates = LINEARIZABLE_MODELS.filter((model) => used.every((f) => supportsFunction(model, f)));
  const fitting = candidates.find((model) => model.recognises?.(operations) ?? true);
  if (fitting !== undefined) return fitting;
  const knowing = [...LINEARIZABLE_MODELS, ...WHOLE_MODELS].find((model) => used.every((f) => findModelName(model, f)));
  if (candidates.length === 0 && knowing !== undefined) {
    const renamed = useModelNames(knowing, operations);
    return renamed === operations ? knowing : detectModel(renamed);
  }
  const error = combineModelErrors(candidates, operations);
  if (error !== null) throw error;
  const unsupported = operations.find(({ f }) => !OFFERED_MODELS.some((model) => findModelName(model, f)));
  throw new ModelError(describeUnknownFunctions(used), unsupported?.index ?? null);
}

/** The maximum number of functions listed in the error when no model fits. */
const LISTED_FUNCTIONS_MAX = 10;

/** Keeps the error short by naming only the closest model and the functions that it lacks. */
function describeUnknownFunctions(used: readonly string[]): string {
  const unknownTo = (model: HistoryModel | WholeModel): readonly string[] =>
    used.filter((f) => !findModelName(model, f));
  const formatList = (names: readonly string[]): string =>
    `${names.slice(0, LISTED_FUNCTIONS_MAX).join(', ')}${names.length > LISTED_FUNCTIONS_MAX ? ', …' : ''}`;
  const nearest = [...LINEARIZABLE_MODELS, ...WHOLE_MODELS].sort(
    (a, b) => unknownTo(a).length - unknownTo(b).length,
  )[0];
  // "auto" does not choose every model that knows all the functions.
  if (nearest !== undefined && unknownTo(nearest).length === 0)
    return `no model was recognised for ${formatList(used)}; --model ${nearest.name} knows ${used.length === 1 ? 'it' : 'them'}`;
  const nearestHint =
    nearest === undefined || unknownTo(nearest).length === used.length
      ? ''
      : `; nearest is ${nearest.name}, which lacks ${formatList(unknownTo(nearest))} and knows ${listFunctions(nearest).join(', ')}`;
  return `no model knows ${used.length === 1 ? '' : 'all of '}${formatList(used)}${nearestHint} (models and what they know: ordeal check --help; for a model of your own: --model FILE)`;
}

/**
 * Combines the models' errors for this history, starting with the model that got furthest. Null if there are no errors.
 */
function combineModelErrors(models: readonly HistoryModel[], operations: readonly Operation[]): ModelError | null {
  const errors = models.flatMap((model) => {
    const error = findFirstError(model, operations);
    return error === null ? [] : [{ model: model.name, error }];
  });
  errors.sort((a, b) => (b.error.operation ?? 0) - (a.error.operation ?? 0));
  const first = errors[0];
  if (first === undefined) return null;
  const details = errors.map(({ model, error }) => `by the model ${model}, ${error.message}`).join('; ');
  return new ModelError(
    `no model can judge this history: ${details}; to judge the other answers, name one with --model`,
    first.error.operation,
  );
}

function findFirstError(model: HistoryModel, operations: readonly Operation[]): ModelError | null {
  for (const operation of operations) {
    if (!isConstraining(operation, model)) continue;
    const { malformed } = separateMalformed(model, [operation]);
    if (malformed !== null) return malformed;
    try {
      model.translate(operation);
    } catch (error) {
      if (error instanceof ModelError) return error;
      throw error;
    }
  }
  return null;
}

/**
 * Whether the checker receives this operation: see the top of this file. A read-only operation with unknown outcome
 * carries no information. In a user's model every function has the role 'other', whatever its name.
 */
export function isConstraining(operation: Operation, { functions }: HistoryModel): boolean {
  if (operation.outcome === 'fail') return isObservedMismatch(operation);
  return operation.outcome === 'ok' || functions[operation.f] === 'other' || !isReadOnly(operation.f);
}

/** True if the cas matched, false if it definitely did not, undefined if unknown. */
function casOutput(operation: Operation): Value | undefined {
  if (operation.outcome === 'info') return undefined;
  return operation.outcome === 'ok' && operation.result !== false;
}

function parseCasArguments(operation: Operation): { readonly expected: Json; readonly value: Json } {
  const { value } = operation;
  if (Array.isArray(value) && value.length === 2) return { expected: value[0], value: value[1] };
  throw createOperationError(operation, `has the value ${shortJson(value)}`, '[expected, new]');
}

function textOrNull(result: Json): Value {
  return typeof result === 'string' ? result : null;
}

function buildKvStep(operation: Operation, f: string, key: string, value: Json): KvStep {
  switch (f) {
    case 'get':
    case 'delete':
      return { f, key };
    case 'put':
      return { f, key, value };
    case 'append':
      if (typeof value === 'string') return { f, key, value };
      throw createOperationError(operation, `appends ${shortJson(value)}`, 'a string');
    default:
      throw createOperationError(operation, `has a step "${f}"`, 'get, put, append, cas or delete');
  }
}

/** Steps as commands `{f, key, value, expected}` or as lists `["put", key, value]`, `["cas", key, expected, new]`. */
function parseKvSteps(operation: Operation): readonly KvStep[] {
  const { value } = operation;
  const list = Array.isArray(value) ? value : ((value as { steps?: Json } | null)?.steps ?? null);
  if (!Array.isArray(list))
    throw createOperationError(operation, `has the value ${shortJson(value)}`, 'a list of steps');
  return list.map((step: Json): KvStep => {
    const [name, key, first = null, second = null] = Array.isArray(step) ? step : toStepList(step);
    if (typeof name !== 'string' || typeof key !== 'string')
      throw createOperationError(operation, `has the step ${shortJson(step)}`, '[f, key, …]');
    const f = stripColon(name);
    if (f === 'cas') return { f, key, expected: first, value: second };
    return buildKvStep(operation, f, key, first);
  });
}

/**
 * The results of a transaction's steps, or undefined if unknown. A history gives either a list of results or, as Jepsen
 * does, repeats the steps with the read values filled in. If there is no result, the operation's value is used,
 * provided that each read has a slot for its value. In the repeated form, the result of an append is unknown and a cas
 * counts as matched.
 */
function parseStepResults(steps: readonly KvStep[], { value, result: recorded }: Operation): Json | undefined {
  const hasReadSlots = Array.isArray(value) && steps.every(({ f }, at) => f !== 'get' || lengthOf(value[at]) === 3);
  const result = recorded === null && hasReadSlots ? value : recorded;
  if (result === null) return undefined;
  if (!Array.isArray(result) || result.length !== steps.length) return result;
  const answers: Json[] = [];
  for (const [at, { f, key }] of steps.entries()) {
    const answer = result[at];
    if (!Array.isArray(answer) || typeof answer[0] !== 'string' || stripColon(answer[0]) !== f || answer[1] !== key)
      return result;
    answers.push(f === 'get' ? (answer[2] ?? null) : f === 'cas' ? true : null);
  }
  return answers;
}

/** Inside a transaction, the model does not read what a put or a delete returns. */
function areStepResultsJudged(operation: Operation): boolean {
  try {
    const steps = parseKvSteps(operation);
    const results = parseStepResults(steps, operation);
    if (!Array.isArray(results)) return true;
    return steps.every(({ f }, at) => (f !== 'put' && f !== 'delete') || results[at] === null);
  } catch (error) {
    // The check itself refuses invalid steps, with better advice.
    if (error instanceof ModelError) return true;
    throw error;
  }
}

const lengthOf = (step: Json | undefined): number => (Array.isArray(step) ? step.length : 0);

function toStepList(step: Json): readonly Json[] {
  const { f, key, value, expected } = (step ?? {}) as { readonly [name: string]: Json };
  return f === 'cas' ? [f, key ?? null, expected ?? null, value ?? null] : [f ?? null, key ?? null, value ?? null];
}
