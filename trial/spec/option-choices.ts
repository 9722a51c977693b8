/** Describes a system's options, for forms and for deciding who may set them. */

import { z } from 'zod';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { BUILT_IN, type Named } from './definitions.ts';

export interface OptionChoice {
  readonly name: string;
  /** The default; undefined if the option is required. */
  readonly usual: string | number | boolean | undefined;
  /** The possible values; null for a number or a text. */
  readonly values: readonly string[] | null;
  /** Whether it takes any text. */
  readonly isText: boolean;
}

export function optionChoices({ system = DEFAULT_SYSTEM, definitions = BUILT_IN }: Named): OptionChoice[] {
  const schema = definitions.systems.get(system)?.options;
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries<z.ZodType<OptionChoice['usual']>>(schema.shape).map(([name, field]) => {
    const usual = field.safeParse(undefined).data;
    const inner = field instanceof z.ZodDefault ? field.unwrap() : field;
    const listed = inner instanceof z.ZodEnum ? inner.options.map(String) : null;
    const values = typeof usual === 'boolean' ? ['true', 'false'] : listed;
    return { name, usual, values, isText: values === null && typeof usual !== 'number' };
  });
}

/** An option that takes any text may name a program or a server. Lists those whose text is neither the default nor one in `trusted`. */
export function foreignTexts(spec: Named, trusted: readonly Named['options'][]): string[] {
  return optionChoices(spec).flatMap(({ name, usual, isText }) =>
    isText && ![undefined, usual, ...trusted.map((options) => options?.[name])].includes(spec.options?.[name])
      ? name
      : [],
  );
}
