/**
 * The project's configuration: what it tests, and a night's matrices, canaries, hunt and memory. Everything has a default, so the
 * file is optional. The JSON Schema for editors is generated from the validating schema.
 */

import { z } from 'zod';
import { MODEL_NAMES } from '../../checker/models/registry.ts';
import { VIOLATION_KINDS } from '../../checker/verdict-schema.ts';
import { MEMORY_NIGHTS } from '../../reports/nightly/trends.ts';
import { checkedDescription } from '../../systems/define/described/checked.ts';
import { SYSTEMS } from '../../systems/registry.ts';
import { WORLD_KINDS } from '../../systems/running-system.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import { unknownName } from '../input-error.ts';
import { plantedBugs } from '../spec/choices.ts';
import type { Defined } from '../spec/definitions.ts';
import { DURATION_PATTERN, parseDuration } from '../spec/duration.ts';
import { isFileName } from '../spec/file-name.ts';
import { faultNames } from '../spec/system-faults.ts';

const duration = z
  .string()
  .regex(DURATION_PATTERN, 'is not a duration: write for example 500ms, 30s, 5m or 1h')
  .transform((text) => parseDuration(text) ?? 0);

const oneOf = (names: Iterable<string>) => z.enum([...names] as [string, ...string[]]);
/** A built-in name, or a file relative to the configuration. */
function nameOrFile(builtIn: Iterable<string>) {
  const names = [...builtIn];
  return z
    .string()
    .refine((name) => names.includes(name) || isFileName(name), {
      error: ({ input }) => unknownName('value', String(input), names),
    })
    .meta({ anyOf: [{ enum: names }, { pattern: '/|\\.([cm]?[jt]s|ya?ml)$' }] });
}
const workload = nameOrFile(WORKLOADS.keys());
/** A system may have faults of its own, so names are checked when a night is planned. */
const fault = z.string().meta({ examples: faultNames() });
const bug = oneOf(plantedBugs().map(({ name }) => name));
/** System options, like those that `--set` gives on the command line. */
const settings = z
  .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
  .describe("the system's options, as with --set");

const target = {
  system: nameOrFile(SYSTEMS.keys()).optional().describe('the system under test: a name, or a file such as ./store.js'),
  node: z.string().min(1).optional().describe('in place of a system: a program that speaks the Maelstrom protocol'),
  set: settings.optional(),
  model: nameOrFile(MODEL_NAMES).optional().describe("a name or a file (default: the workload's model)"),
};
const expect = z.string().max(200).optional().describe('the promise to check, as with --expect');

const matrixSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]{0,30}$/, 'use lowercase letters, digits and dashes')
    .default('usual')
    .describe('used in the names of its trials'),
  ...target,
  expect,
  world: z.enum(WORLD_KINDS).default('processes').describe('where its trials run'),
  workloads: z.array(workload).min(1).max(20).optional(),
  faults: z
    .array(z.array(fault).max(50))
    .min(1)
    .max(200)
    .optional()
    .describe('each entry is one set of faults; [] means no faults'),
  nodes: z.array(z.number().int().min(1).max(100)).min(1).max(9).optional(),
  reads: z
    .array(z.enum(['read-index', 'lease']))
    .min(1)
    .max(2)
    .default(['read-index']),
  time: duration.optional().describe('how long clients and faults run (default: 20s; longer if failovers are slow)'),
  opTimeout: duration.optional().describe('client timeout per operation (default: 1s)'),
  clients: z.number().int().min(1).max(1000).default(15),
  rate: z
    .number()
    .int()
    .min(0)
    .max(1_000_000)
    .optional()
    .describe('operations per second across all clients; 0: unlimited (default: 400; for jobs, 50)'),
  seeds: z
    .number()
    .int()
    .min(1)
    .max(1000)
    .nullable()
    .default(null)
    .describe('trials per combination; null: cycle through all combinations until the budget is used up'),
});

const oneCanarySchema = z.strictObject({
  bug: bug.optional().describe('the planted bug that must be found'),
  ...target,
  workload: workload.optional(),
  time: duration.optional().describe('how long each try runs'),
  expect: z
    .literal('violation')
    .default('violation')
    .describe('the night is reported as broken if this canary is not caught'),
  world: z.enum(WORLD_KINDS).optional().describe('default: the simulator, if the system runs in it'),
  by: z
    .enum(VIOLATION_KINDS)
    .default('linearizability')
    .describe(
      'the kind of violation that must catch it; in the simulator, linearizability means from the history alone',
    ),
  faults: z.array(fault).max(50).optional().describe('the faults to inject'),
  tries: z
    .number()
    .int()
    .min(1)
    .max(100_000)
    .nullable()
    .default(null)
    .describe(
      'seeds to try before it counts as missed; null: 200 in the simulator, 3 on processes, 10 with another system',
    ),
});
export const canarySchema = oneCanarySchema
  .refine(
    ({ bug, system, node, set }) => (bug === undefined) !== ((system ?? node ?? set) === undefined),
    'name either a bug or a system, node or set of options that must fail',
  )
  // The same constraint, for the JSON Schema.
  .meta({ oneOf: [{ required: ['bug'] }, { anyOf: ['system', 'node', 'set'].map((key) => ({ required: [key] })) }] })
  .transform(({ expect: _violation, ...canary }) => canary);

export const configSchema = z.strictObject({
  $schema: z.string().optional(),
  ...target,
  system: z
    .union([nameOrFile(SYSTEMS.keys()), checkedDescription])
    .optional()
    .describe('the system under test: a name, a file such as ./store.js, or its description'),
  workload: workload.optional().describe('what clients do: a name or a file'),
  expect,
  network: z.enum(['proxies', 'namespaces']).optional().describe('as with --network'),
  budget: duration.prefault('30m').describe('wall time of the whole night; with shards, the total across all shards'),
  corpus: z
    .string()
    .nullable()
    .prefault('default')
    .describe(
      'directory of regressions, relative to this file; "default": test/corpus, and those shipped with Ordeal; null: none',
    ),
  canaries: z.array(canarySchema).max(100).optional().describe("default: the system's own, if it has any"),
  matrices: z.array(matrixSchema).max(50).prefault([{}]),
  hunt: z
    .strictObject({
      share: z.number().min(0).max(1).default(0.25).describe('share of the budget reserved for hunting; 0: no hunt'),
      time: duration.optional().describe('length of each trial (default in the simulator: 5s)'),
      world: z.enum(WORLD_KINDS).optional().describe('default: the simulator, if the system runs in it'),
      faults: z.array(fault).max(50).optional().describe('default for a named system: those of its matrices'),
      finds: z.number().int().min(1).max(50).default(3).describe('stop the hunt after this many failures'),
    })
    .prefault({}),
  memory: z
    .strictObject({
      nights: z.number().int().min(1).max(365).default(MEMORY_NIGHTS).describe('how many past nights to compare with'),
      keepTrials: z
        .number()
        .int()
        .min(0)
        .max(3650)
        .default(MEMORY_NIGHTS)
        .describe('how many nights to keep passing trials in the store'),
    })
    .prefault({}),
});

export type Config = Omit<z.output<typeof configSchema>, 'system'> & { system?: string | undefined } & Defined;
export type Matrix = Config['matrices'][number];
export type Canary = z.output<typeof canarySchema>;

/** The schema for editors, as JSON text. */
export function configJsonSchema(): string {
  const schema = z.toJSONSchema(configSchema, { io: 'input' });
  return `${JSON.stringify({ title: "Ordeal's configuration", ...schema }, null, 2)}\n`;
}
