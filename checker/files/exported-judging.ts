/**
 * Carries the judge's options in an exported history. The same operations can pass or fail, depending on the model, the
 * expected consistency model and whether the final reads finished. So an export records these options wherever `ordeal
 * check` would assume others, and `check` applies them unless its flags override them.
 */

import type { Json, Operation } from '../../history/operation.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { ModelError } from '../models/history-model.ts';
import { isBuiltInModel, resolveModel } from '../models/registry.ts';
import { auditRecord } from '../unjudged.ts';
import type { Judging } from '../verdict.ts';

/**
 * Selects, from the options that a verdict stored (`judging`), those that an export must record; null if there are
 * none. It never names a user's model, because a history must not load code.
 */
export function buildExportedJudging(judging: Judging, operations: readonly Operation[]): Json {
  const { model, expect, nilReads, total, negativeBalances, holdMs, clockFaults, cutShort, timeless } = judging;
  if (!isBuiltInModel(model)) return cutShort ? { cutShort } : null;
  const initial = judging.initial ?? judging.initialOfFormat;
  const everyAnswer = judging.everyAnswer || undefined;
  const all = {
    expect,
    initial,
    nilReads,
    total,
    negativeBalances,
    holdMs,
    clockFaults,
    cutShort,
    timeless,
    everyAnswer,
  };
  const settings = Object.entries(all).filter((entry): entry is [string, Json & {}] => entry[1] !== undefined);
  if (settings.length === 0 && (model === 'auto' || needsNoJudging(model, operations))) return null;
  return { model, ...Object.fromEntries(settings) };
}

/** Whether `ordeal check` detects this model, and finds no answers that the trial's workload chose to ignore. */
function needsNoJudging(model: string, operations: readonly Operation[]): boolean {
  try {
    const detected = resolveModel('auto', operations);
    return detected.name === model && auditRecord(detected, operations, {}) === null;
  } catch (error) {
    if (error instanceof ModelError) return false;
    throw error;
  }
}

/**
 * Fills in unset options from the exported ones. If the user chose another model, only facts about the run apply: that
 * its final reads did not finish (`cutShort`), its clock faults, and that it had no times.
 */
export async function applyExportedJudging<T extends JudgeOptions>(
  options: T,
  exported: Json,
): Promise<T | ModelError> {
  if (exported === null) return options;
  // Loaded only here, because loading zod takes longer than most checks.
  const { exportedJudgingSchema } = await import('../verdict-schema.ts');
  const { data, error } = exportedJudgingSchema.safeParse(exported);
  if (data === undefined) {
    const [issue] = error.issues;
    return new ModelError(`${['ordeal/judging', ...(issue?.path ?? [])].join('.')} is invalid: ${issue?.message}`);
  }
  const explicit = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T;
  const { model = 'auto' } = options;
  const { cutShort, clockFaults, timeless } = data;
  if (model !== 'auto' && model !== data.model)
    return {
      ...(cutShort && { cutShort }),
      ...(clockFaults && { clockFaults }),
      ...(timeless && { timeless }),
      ...explicit,
    };
  return { everyAnswer: false, ...data, ...explicit, model: data.model ?? model };
}
