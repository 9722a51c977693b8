/** Finds the functions that a user's state machine knows only by a synonym, by calling `step` with each name. */

import { standardFunctionName } from '../../../../history/formats/dialect/vocabulary.ts';
import type { Operation } from '../../../../history/operation.ts';
import { changesState, collectFunctionNames, returnsFoundValue } from '../../../../history/operation-names.ts';
import { isSameState, THREW, tryStep } from '../../../porcupine-ts/src/model-checks/try-step.ts';
import type { HistoryModel } from '../../history-model.ts';
import { adaptUserModel, withBigInts } from '../adapter.ts';
import { REPLAYED_MAX, runModelCheck, sampleOperations } from '../model-check.ts';
import type { Model, UserModel } from '../user-model.ts';
import { listStandardNames, listSynonyms, MADE_UP_NAME, type Renaming } from './names.ts';

const STATES_MAX = 24;

export function findStateMachineSynonyms(userModel: UserModel, operations: readonly Operation[]): Renaming {
  const names = [...collectFunctionNames(operations)];
  const candidates = names.filter((f) => listSynonyms(f).length > 0);
  if (candidates.length === 0) return new Map();
  const found = runModelCheck(() => {
    // A few calls settle most names.
    const samples = sampleOperations(operations);
    if (!readsName(userModel.own as Model, samples)) return [];
    const model = adaptUserModel(userModel, operations) as HistoryModel;
    const doubted = candidates.filter((f) => !showsKnownName(f, model, samples));
    if (doubted.length === 0) return [];
    const effectsOf = createEffectFinder(model, operations);
    return doubted
      .flatMap((f) => listSynonyms(f).map((synonym) => [f, synonym] as const))
      .filter(([f, synonym]) => knowsOnlySynonym(f, synonym, names, effectsOf))
      .filter(([f]) => !showsKnownName(f, model, operations.slice(0, REPLAYED_MAX)));
  });
  return new Map(found);
}

/** A port of a Go model often finds the kind of call in its argument. */
function readsName(model: Model, samples: readonly Operation[]): boolean {
  let isRead = false;
  for (const { f, key, value } of samples.map(withBigInts)) {
    const input = {
      get f() {
        isRead = true;
        return f;
      },
      key,
      value: structuredClone(value),
    };
    try {
      model.step(model.nondeterministic ? Object(model.init())[0] : model.init(), input, undefined);
    } catch {
      return true;
    }
  }
  return isRead;
}

/** Replays the calls, and tells whether `step` ever treats `f` otherwise than a made-up name. */
function showsKnownName(f: string, historyModel: HistoryModel, operations: readonly Operation[]): boolean {
  const model = historyModel.createStateMachine(null);
  const states = new Map<Operation['key'], unknown>();
  for (const operation of operations) {
    if (operation.outcome === 'fail') continue;
    const state = states.has(operation.key) ? states.get(operation.key) : model.init();
    const step = (name: string): unknown => {
      const { input, output } = historyModel.translate({ ...operation, f: name });
      const next = tryStep(model, state, input, output);
      return next === THREW ? undefined : next;
    };
    const next = step(operation.f);
    if (next !== undefined) states.set(operation.key, next);
    if (operation.f !== f) continue;
    const other = step(MADE_UP_NAME);
    if (next === undefined || other === undefined ? next !== other : !isSameState(model, next, other)) return true;
  }
  return false;
}

/** What `step` does under one name, for each sampled state, argument and answer. A change shows the new state. */
type Effects = readonly ('rejects' | 'keeps' | `changes to ${string}`)[];

/** A name that `step` treats like a made-up one reaches its last `else`, which may still be meant for that name. */
function knowsOnlySynonym(
  f: string,
  synonym: string,
  names: readonly string[],
  effectsOf: (name: string) => Effects,
): boolean {
  const ofElse = effectsOf(MADE_UP_NAME);
  const reachesElse = (name: string): boolean => effectsOf(name).every((effect, at) => effect === ofElse[at]);
  const changes = (effects: Effects): boolean => effects.some((effect) => effect.startsWith('changes'));
  if (!reachesElse(f) || reachesElse(synonym)) return false;
  // It rejects or ignores everything.
  if (!changes(ofElse) && new Set(ofElse).size === 1) return true;
  // It only reads, and this function is an update.
  if (!changes(ofElse) && changes(effectsOf(synonym)) && !returnsFoundValue(synonym)) return true;
  // It serves another function, as `else` serves unlock after `if (f === 'acquire')`.
  const ownsElse = (name: string): boolean => {
    const standard = standardFunctionName(name);
    if (listStandardNames(f).includes(standard) || ![name, ...listStandardNames(name)].every(reachesElse)) return false;
    return f.toLowerCase() === synonym || changesState(standard) || standard === 'dequeue' || standard === 'delete';
  };
  return !names.includes(synonym) && names.some(ownsElse);
}

function createEffectFinder(historyModel: HistoryModel, operations: readonly Operation[]): (name: string) => Effects {
  const model = historyModel.createStateMachine(null);
  const samples = sampleOperations(operations);
  const listNextStates = (state: unknown, sample: Operation, f: string): unknown[] => {
    const { input, output } = historyModel.translate({ ...sample, f });
    return [output, undefined]
      .map((answer) => tryStep(model, state, input, answer))
      .map((next) => (next === THREW ? undefined : next));
  };
  const states = [model.init()];
  for (const state of states)
    for (const sample of samples)
      for (const next of [sample.f, ...listStandardNames(sample.f)].flatMap((f) => listNextStates(state, sample, f)))
        if (next !== undefined && states.length < STATES_MAX && !states.some((seen) => isSameState(model, seen, next)))
          states.push(next);
  const nameState = (state: unknown): unknown => {
    try {
      return model.key(state);
    } catch {
      // One function's argument may give another a state that makes no sense.
      return null;
    }
  };
  const describeEffect = (state: unknown, next: unknown): Effects[number] =>
    next === undefined ? 'rejects' : isSameState(model, state, next) ? 'keeps' : `changes to ${nameState(next)}`;
  return (name) =>
    states.flatMap((state) =>
      samples.flatMap((sample) => listNextStates(state, sample, name)).map((next) => describeEffect(state, next)),
    );
}
