/** The `--set` options of Maelstrom nodes. docs/guides/maelstrom.md explains them. */

import { z } from 'zod';
import { isSecretName } from '../../runtime/secrets/names.ts';
import { findSecretsInText } from '../../runtime/secrets/patterns.ts';
import { parseEnvOption, VARIABLE_NAME } from '../../world/environment.ts';
import type { NodePrograms } from './node-programs.ts';
import { TOPOLOGIES } from './topology.ts';

/** Each maps a uniform number from 0 to 1 to a multiple of the mean latency. */
export const LATENCY_DISTRIBUTIONS = {
  constant: () => 1,
  uniform: (uniform: number) => 2 * uniform,
  exponential: (uniform: number) => -Math.log(1 - uniform),
};

const program = z.string('name the program of a node: --node ./node.py');

const enumOfKeys = <Name extends string>(table: Record<Name, unknown>) =>
  z.enum(Object.keys(table) as Name[]).exactOptional();
const integer = (min: number, max: number) =>
  z.coerce.number('expected a number').int().min(min).max(max).exactOptional();
const flag = z.union([z.boolean(), z.stringbool()], 'expected true or false').exactOptional();
const name = z.string().min(1).max(100).exactOptional();
const fraction = z.coerce.number('expected "total" or a number from 0 to 1').min(0).max(1);

export const optionsSchema = z.object({
  node: program,
  'first-node': integer(0, 1),
  latency: integer(0, 60_000),
  'latency-dist': enumOfKeys(LATENCY_DISTRIBUTIONS),
  topology: enumOfKeys(TOPOLOGIES),
  availability: z.preprocess((input) => (input === 'total' ? 1 : input), fraction).exactOptional(),
  'read-percent': integer(0, 90),
  'max-txn-length': integer(1, 100),
  'allow-gaps': flag,
  raft: flag,
  'raft-state': flag,
  'request-vote': name,
  'append-entries': name,
  'term-field': name,
  'granted-field': name,
  'log-stderr': flag,
  'log-net-send': flag,
  'log-net-recv': flag,
});

export type MaelstromOptions = z.output<typeof optionsSchema>;

export const buildMaelstromOptionsSchema = (programs: NodePrograms) =>
  optionsSchema
    .extend({
      node: program.refine((name) => programs.has(name), {
        error: ({ input }) =>
          `${input} is a program, and a spec alone may not run code: name it on the command line, too (--node ${input})`,
      }),
    })
    .catchall(z.union([z.string(), z.number(), z.boolean()]))
    .superRefine(checkExtraOptions);

/** Beside the listed options there is only `env.NAME`. */
function checkExtraOptions(options: object, context: z.RefinementCtx): void {
  const keys: string[] = [];
  for (const [option, value] of Object.entries(options)) {
    const variable = parseEnvOption(option);
    if (variable === null && !Object.hasOwn(optionsSchema.shape, option)) keys.push(option);
    const message = variable === null ? null : whyInvalidVariable(variable, String(value));
    if (message !== null) context.addIssue({ code: 'custom', path: [option], message });
  }
  if (keys.length > 0) context.addIssue({ code: 'unrecognized_keys', keys });
}

function whyInvalidVariable(variable: string, value: string): string | null {
  if (!VARIABLE_NAME.test(variable) || value.includes('\0')) return 'not a variable; write for example env.LOG=debug';
  const isSecret = isSecretName(variable) || /_KEY$/i.test(variable) || findSecretsInText(value).length > 0;
  if (!isSecret || value === '') return null;
  return `a secret would be stored with the trial: export ${variable} instead, and the nodes inherit it`;
}
