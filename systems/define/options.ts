/** Parses a system's `--set name=value` options. They are stored with the trial, so secrets are refused here. */

import { z } from 'zod';
import { containsKnownSecret } from '../../runtime/secrets/mask.ts';
import { isSecretName } from '../../runtime/secrets/names.ts';
import { findSecretsInText } from '../../runtime/secrets/patterns.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import type { TrialSystem } from '../running-system.ts';
import type { OptionDefaults, System } from './system.ts';

type Options = z.output<TrialSystem['options']>;

/**
 * `--set` supplies strings; a spec file may supply typed values. With a `system`, its `urlsGiven` must accept them too.
 */
export function buildOptionsSchema(
  defaults: OptionDefaults,
  system?: Pick<System, 'urlsGiven'>,
): TrialSystem['options'] {
  const fields = Object.entries(defaults).map(([name, value]): [string, z.ZodType<Options[string]>] => {
    if (typeof value === 'number') return [name, z.coerce.number().default(value)];
    if (typeof value === 'boolean') return [name, z.union([z.boolean(), z.stringbool()]).default(value)];
    if (typeof value === 'string') return [name, z.string().default(value)];
    const matchChoice = (input: unknown): unknown => value.find((choice) => String(choice) === String(input)) ?? input;
    return [name, z.preprocess(matchChoice, z.literal(value)).default(value[0] as string)];
  });
  const secretOptions = system === undefined ? {} : findSecretDefaults(defaults);
  return z
    .strictObject(Object.fromEntries(fields))
    .superRefine((options, context) => {
      const secret = Object.entries(options).find(
        ([name, value]) => typeof defaults[name] === 'string' && value !== defaults[name] && isSecret(name, value),
      );
      if (secret !== undefined) {
        const [name, value] = secret;
        return context.addIssue({ code: 'custom', path: [name], message: describeRejectedSecret(name, value) });
      }
      try {
        if (system?.urlsGiven?.(options)?.some((url) => !URL.canParse(url)))
          throw new Error('each address must be a URL, such as http://host:8080');
      } catch (error) {
        context.addIssue({ code: 'custom', message: messageOf(error) });
      }
    })
    .overwrite((options) =>
      Object.fromEntries(Object.entries(options).filter(([name, value]) => value !== secretOptions[name])),
    );
}

/**
 * Defaults such as `url: process.env.DATABASE_URL`. They are left out of the spec, and added again when the system
 * starts.
 */
export function findSecretDefaults(defaults: OptionDefaults): Options {
  const holdsSecret = ([name, value]: [string, unknown]): boolean =>
    isSecret(name, value) || (typeof value === 'string' && containsKnownSecret(value));
  return Object.fromEntries(Object.entries(defaults).filter(holdsSecret)) as Options;
}

function isSecret(name: string, value: unknown): boolean {
  return typeof value === 'string' && value !== '' && (isSecretName(name) || findSecretsInText(value).length > 0);
}

function describeRejectedSecret(name: string, value: Options[string]): string {
  const secretKind = isSecretName(name) ? 'a password' : 'an address with a password';
  const variables = String(value).startsWith('redis')
    ? 'REDISCLI_AUTH; name a user with ?user=NAME'
    : 'PGPASSWORD, MYSQL_PWD, ETCDCTL_USER, or what the system file reads';
  return `${secretKind} would be stored with the trial: leave it out, and put it into the environment (${variables})`;
}
