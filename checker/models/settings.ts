/**
 * Checks the judge's options against a model. An option that the model would ignore is an error, because the verdict
 * would then answer another question than the one that was asked.
 */

import { type Expectation, isJobGuarantee, isRegisterConsistency } from '../expectations.ts';
import type { JudgeOptions } from '../judge-options.ts';
import type { NamedModel } from './history-model.ts';

const FLAGS = {
  initial: '--initial',
  nilReads: '--nil-reads any',
  total: '--total',
  negativeBalances: '--negative-balances',
  holdMs: '--hold-time',
} as const;

/** Why the model can't be used with these options; null if it can. */
export function whyOptionsUnsupported(model: NamedModel, options: JudgeOptions): string | null {
  // Of the nil-read policies, only "any" needs the model's support.
  const given = { ...options, nilReads: options.nilReads === 'any' ? true : null };
  for (const setting of Object.keys(FLAGS) as (keyof typeof FLAGS)[])
    if ((given[setting] ?? null) !== null && !model.acceptedOptions?.includes(setting))
      return `${FLAGS[setting]} has no meaning for the model ${model.name}`;
  const level = options.expect?.find((expected) => !canDecide(model, expected));
  if (level === undefined) return null;
  const supported = model.acceptedOptions?.includes('isolation')
    ? 'isolation levels, such as serializable'
    : model.acceptedOptions?.includes('sessions')
      ? 'linearizable, sequential-across-keys, sequential, read-your-writes and monotonic-reads'
      : model.acceptedOptions?.includes('jobs')
        ? 'at-least-once and exactly-once'
        : model.traits.holds === 'queue'
          ? `${'judge' in model ? '' : 'linearizable and '}at-least-once`
          : `only ${'judge' in model ? 'its own rules' : 'linearizability'}`;
  return `${level} cannot be decided with the model ${model.name}, which checks ${supported}`;
}

/** Without an explicit `expect`, uses those of the project's default consistency models that this model can decide. */
export function applyDefaultExpect(model: NamedModel, options: JudgeOptions): JudgeOptions {
  const { usualExpect: projectDefaults } = options;
  const expect = projectDefaults?.filter((level) => canDecide(model, level)) ?? [];
  return expect.length === 0 ? options : { expect, ...options };
}

function canDecide(model: NamedModel, level: Expectation): boolean {
  if (level === 'at-least-once' && model.traits.holds === 'queue') return true;
  if (isJobGuarantee(level)) return model.acceptedOptions?.includes('jobs') === true;
  // A model with its own `judge` checks the whole history, and does not search for a linearization.
  if ('judge' in model) return model.acceptedOptions?.includes('isolation') === true && !isRegisterConsistency(level);
  // For single operations, strict serializability is linearizability.
  if (level === 'linearizable' || level === 'strict-serializable') return true;
  return model.acceptedOptions?.includes('sessions') === true && isRegisterConsistency(level);
}
