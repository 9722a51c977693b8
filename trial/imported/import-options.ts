/** The options for parsing and checking an imported history, that is, one that another tool recorded. */

import type { Expectation } from '../../checker/expectations.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import { isBuiltInModel } from '../../checker/models/registry.ts';
import type { Judging } from '../../checker/verdict.ts';
import { InputError } from '../input-error.ts';
import { configName } from '../project/root.ts';
import type { WithDefinitions } from '../spec/definitions.ts';
import { parseExpectations } from '../spec/expect.ts';
import { isFileName } from '../spec/file-name.ts';

/** The options of `ordeal check`. Omitted ones are detected or implied by the format. */
export interface ImportOptions extends Judging {
  /** "auto", or a name from FORMATS. */
  readonly format?: string;
  readonly tuples?: boolean;
  /** The field names that the file uses. */
  readonly columns?: string;
  /** The project's default consistency levels. Without `expect`, those that the model can check apply. */
  readonly usualExpect?: readonly Expectation[];
}

/** The model (or the workload whose model to use) and the consistency level, as the user named them. */
export type JudgeNames = { readonly [name in 'model' | 'workload' | 'expect']?: string | undefined };

export const namesBuiltInModel = ({ model = 'auto' }: JudgeNames): boolean => model !== 'auto' && !isFileName(model);

/** Throws InputError for an unknown consistency model in `expect`. */
export function parseImportOptions({ model = 'auto', workload, expect }: JudgeNames): ImportOptions {
  return {
    model,
    ...(workload !== undefined && { workload }),
    ...(expect !== undefined && { expect: [...new Set(parseExpectations(expect))] }),
  };
}

/**
 * Replaces the names by the model that they stand for. It loads nothing: it throws InputError if a user's model is not
 * defined.
 */
export function resolveModelOption<T extends Judging>({ model, workload, definitions, ...rest }: T & WithDefinitions) {
  const found: JudgeOptions['model'] =
    workload === undefined ? (definitions?.models.get(model) ?? model) : definitions?.workloads.get(workload)?.model;
  if (found !== undefined && (typeof found !== 'string' || isBuiltInModel(model))) return { ...rest, model: found };
  const [role, name] = workload === undefined ? ['model', model] : ['workload', workload];
  throw new InputError(
    `only the ${role} ${name} can judge this history, and it is not loaded: name its file with --${role} or in ${configName()}`,
  );
}
