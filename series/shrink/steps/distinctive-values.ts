/**
 * Gives a script values such as 7310001, which the report can find in the bytes that nodes send and write. A workload's
 * own 1, 2 and 3 would match everywhere.
 */

import { microOpsOf } from '../../../history/declarations/questions.ts';
import type { Json } from '../../../history/operation.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { ScriptRules } from '../../../workload/script/rules.ts';
import type { ScriptCall } from '../../../workload/script/script.ts';
import type { FailingRun } from './step.ts';

const FIRST_VALUE = 7_310_001;
const LAST_NUMBER = /\d+(?=\D*$)/;

/** Values with a meaning, such as an amount, stay: the workload's rules do not allow another. */
export function withDistinctiveValues(spec: CompleteSpec): CompleteSpec {
  const replacements = new Map<string, number>();
  const rename = (key: string | null, value: Json): Json => {
    if (Array.isArray(value)) return value.map((element) => rename(key, element));
    if (typeof value !== 'number' && typeof value !== 'string') return value;
    const id = JSON.stringify([key, value]);
    const number = replacements.get(id) ?? FIRST_VALUE + replacements.size;
    replacements.set(id, number);
    return typeof value === 'number' ? number : value.replace(LAST_NUMBER, String(number));
  };

  const rules = new ScriptRules(workloadOf(spec), spec.options);
  // A refusal takes the rules long, so each operation is refused only once.
  const fixedOperations = new Set<string>();
  const script = spec.script?.map((call) => {
    const microOps = microOpsOf(call).map(([f, key, value]) => [f, key, rename(key, value)]);
    const renamed = { ...call, value: microOps.length > 0 ? microOps : rename(call.key, call.value) } as ScriptCall;
    if (!fixedOperations.has(call.f) && rules.tryAdd(renamed)) return renamed;
    fixedOperations.add(call.f);
    rules.tryAdd(call);
    return call;
  });
  return { ...spec, script };
}

const hasDistinctiveValues = ({ script = [] }: CompleteSpec): boolean =>
  script.some(({ value }) => /731\d{4}/.test(JSON.stringify(value)));

export function proposeDistinctiveValues({ spec }: FailingRun): CompleteSpec[] {
  const renamed = withDistinctiveValues(spec);
  return !hasDistinctiveValues(spec) && hasDistinctiveValues(renamed) ? [renamed] : [];
}
