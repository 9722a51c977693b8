/**
 * Serves a user's model or judge that knows a file's function only by Ordeal's synonym, such as `put` for `set`. Up to
 * 0.3.0 every file was renamed, so such models exist. The choice goes by what the model does with each name: never by
 * its source, and never by which name gives a pass.
 */

import type { Operation } from '../../../../history/operation.ts';
import { ModelError } from '../../history-model.ts';
import type { UserModel } from '../user-model.ts';
import { findJudgeSynonyms } from './judge.ts';
import { findStateMachineSynonyms } from './state-machine.ts';

export interface RenamedHistory {
  readonly model: UserModel;
  readonly operations: Operation[];
  readonly notes: readonly string[];
}

/** Returns an error if the verdict depends on a name, and the judge's behaviour does not show which is meant. */
export function applyKnownSynonyms(
  model: UserModel,
  operations: Operation[],
  timeMs?: number,
): RenamedHistory | ModelError {
  const found =
    typeof model.own === 'function'
      ? findJudgeSynonyms(model.own, operations, timeMs)
      : { renaming: findStateMachineSynonyms(model, operations), notes: [], own: model.own };
  if (found instanceof ModelError) return found;
  const { renaming, notes, own } = found;
  if (renaming.size === 0) return { model: { ...model, own }, operations, notes };
  const list = [...renaming].map(([f, synonym]) => `${f} as ${synonym}`).join(', ');
  return {
    model,
    operations: operations.map((operation) => ({ ...operation, f: renaming.get(operation.f) ?? operation.f })),
    notes: [`the model knows these functions only by other names, so it got ${list}`, ...notes],
  };
}
