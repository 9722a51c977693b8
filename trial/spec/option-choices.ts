/** Describes a system's options, for forms and for deciding who may set them. */

import { z } from 'zod';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { parseEnvOption } from '../../world/environment.ts';
import { isSafeToApply } from '../environment/variable-safety.ts';
import { BUILT_IN_DEFINITIONS, type SpecNames } from './definitions.ts';

export interface OptionChoice {
  readonly name: string;
  /** The default; undefined if the option is required. */
  readonly usual: string | number | boolean | undefined;
  /** The possible values; null for a number or a text. */
  readonly values: readonly string[] | null;
  /** Whether it takes any text. */
  readonly isText: boolean;
}

export function listOptionChoices({
  system = DEFAULT_SYSTEM,
  definitions = BUILT_IN_DEFINITIONS,
}: SpecNames): OptionChoice[] {
  const schema = definitions.systems.get(system)?.options;
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries<z.ZodType<OptionChoice['usual']>>(schema.shape).map(([name, field]) => {
    const defaultValue = field.safeParse(undefined).data;
    const values = typeof defaultValue === 'boolean' ? ['true', 'false'] : listAllowedValues(field);
    return { name, usual: defaultValue, values, isText: values === null && typeof defaultValue !== 'number' };
  });
}

function listAllowedValues(field: unknown): string[] | null {
  if (field instanceof z.ZodDefault) return listAllowedValues(field.unwrap());
  if (field instanceof z.ZodPipe) return listAllowedValues(field.out);
  if (field instanceof z.ZodLiteral) return [...field.values].map(String);
  return field instanceof z.ZodEnum ? field.options.map(String) : null;
}

/**
 * An option that takes any text may name a program or a server. Lists those whose text is neither the default nor one
 * in `trusted`.
 */
export function findUntrustedOptions(spec: SpecNames, trusted: readonly SpecNames['options'][]): string[] {
  const texts = listOptionChoices(spec).flatMap(({ name, usual: defaultValue, isText }) => {
    const allowedValues = [undefined, defaultValue, ...trusted.map((options) => options?.[name])];
    return isText && !allowedValues.includes(spec.options?.[name]) ? name : [];
  });
  return [...texts, ...findUntrustedVariables(spec, trusted)];
}

/** Lists the options `env.NAME` that could run code or read a secret, unless their value is one in `trusted`. */
export function findUntrustedVariables(
  { options = {} }: SpecNames,
  trusted: readonly SpecNames['options'][],
): string[] {
  return Object.keys(options).filter((option) => {
    const variable = parseEnvOption(option);
    const value = String(options[option]);
    if (variable === null || isSafeToApply(variable, value)) return false;
    return !trusted.some((known) => known?.[option]?.toString() === value);
  });
}
