/**
 * Serves a user's model that knows a file's function only by Ordeal's synonym, such as `put` for `set`. Up to 0.3.0
 * every file was renamed, so such models exist. The choice goes by what the model does with each name, and never by
 * which name gives a pass.
 */

import { standardFunctionName } from '../../../history/formats/dialect/vocabulary.ts';
import type { Operation } from '../../../history/operation.ts';
import { changesState, collectFunctionNames, returnsFoundValue } from '../../../history/operation-names.ts';
import { isSameState, THREW, tryStep } from '../../porcupine-ts/src/model-checks/try-step.ts';
import type { HistoryModel } from '../history-model.ts';
import { adaptUserModel } from './adapter.ts';
import { runModelCheck, sampleOperations } from './model-check.ts';
import { scanSource } from './scan-source.ts';
import type { UserModel } from './user-model.ts';

const MADE_UP_NAME = 'no-such-function';
const STATES_MAX = 24;
const TWIN_NAMES = [
  ['read', 'get'],
  ['write', 'put'],
];

function listStandardNames(f: string): string[] {
  const standard = standardFunctionName(f);
  return TWIN_NAMES.find((twins) => twins.includes(standard)) ?? [standard];
}

/** The operations to judge, and a note if any were renamed. */
export function applyKnownSynonyms(
  model: UserModel,
  operations: Operation[],
): { operations: Operation[]; notes: string[] } {
  const synonyms = new Map(findSynonyms(model, operations));
  if (synonyms.size === 0) return { operations, notes: [] };
  const list = [...synonyms].map(([f, synonym]) => `${f} as ${synonym}`).join(', ');
  return {
    operations: operations.map((operation) => ({ ...operation, f: synonyms.get(operation.f) ?? operation.f })),
    notes: [`the model knows these functions only by other names, so it got ${list}`],
  };
}

function findSynonyms(userModel: UserModel, operations: readonly Operation[]): [string, string][] {
  const { own } = userModel;
  const { strings } = scanSource(typeof own === 'function' ? own : own.step);
  const names = [...collectFunctionNames(operations)];
  const candidates = names
    .filter((f) => !strings.has(f))
    .flatMap((f) => listStandardNames(f).map((synonym): [string, string] => [f, synonym]))
    .filter(([f, synonym]) => f !== synonym);
  if (candidates.length === 0) return [];
  // A judge cannot be asked about one call, so its source decides.
  if (typeof own === 'function')
    return candidates.filter(([, synonym]) => strings.has(synonym) && !names.includes(synonym));
  return runModelCheck(() => {
    const effectsOf = createEffectFinder(adaptUserModel(userModel, operations) as HistoryModel, operations);
    return candidates.filter(([f, synonym]) => knowsOnlySynonym(f, synonym, names, effectsOf));
  });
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
