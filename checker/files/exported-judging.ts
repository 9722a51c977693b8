/**
 * The same operations can pass or fail, depending on the model, the promise and whether the final reads were over. So
 * an export says how it was judged wherever `ordeal check` would assume something else, and `check` follows it unless
 * its flags differ.
 */

import type { Json, Operation } from '../../history/operation.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { ModelError } from '../models/history-model.ts';
import { anyModelFor, isBuiltInModel } from '../models/registry.ts';
import type { Judging } from '../verdict.ts';

/**
 * What an export of these operations must say; null if nothing. It never names a user's model, because a history must
 * not load code.
 */
export function judgingToExport(judging: Judging, operations: readonly Operation[]): Json {
  const { model, expect, nilReads, total, negativeBalances, holdMs, clockFaults, cutShort } = judging;
  if (!isBuiltInModel(model)) return cutShort ? { cutShort } : null;
  const initial = judging.initial ?? judging.initialOfFormat;
  const all = { expect, initial, nilReads, total, negativeBalances, holdMs, clockFaults, cutShort };
  const settings = Object.entries(all).filter((entry): entry is [string, Json & {}] => entry[1] !== undefined);
  if (settings.length === 0 && (model === 'auto' || model === detectedIn(operations))) return null;
  return { model, ...Object.fromEntries(settings) };
}

function detectedIn(operations: readonly Operation[]): string | null {
  try {
    return anyModelFor('auto', operations).name;
  } catch (error) {
    if (error instanceof ModelError) return null;
    throw error;
  }
}

/** Completes the options from what a file says. Under another model, only `cutShort` and the clock faults apply. */
export async function withExportedJudging<T extends JudgeOptions>(options: T, said: Json): Promise<T | ModelError> {
  if (said === null) return options;
  // Loaded only here, because loading zod takes longer than most checks.
  const { exportedJudgingSchema } = await import('../verdict-schema.ts');
  const { data, error } = exportedJudgingSchema.safeParse(said);
  if (data === undefined) {
    const [issue] = error.issues;
    return new ModelError(`${['ordeal/judging', ...(issue?.path ?? [])].join('.')} is invalid: ${issue?.message}`);
  }
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T;
  const { model = 'auto' } = options;
  const { cutShort, clockFaults } = data;
  if (model !== 'auto' && model !== data.model)
    return { ...(cutShort && { cutShort }), ...(clockFaults && { clockFaults }), ...given };
  return { ...data, ...given, model: data.model ?? model };
}
