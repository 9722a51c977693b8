/**
 * The schema of ordeal.yaml. It says what the project tests, and configures the nightly run: matrices of trials,
 * canaries (trials that must fail), the hunt (random trials) and how long results are kept. Everything has a default,
 * so the file is optional. The JSON Schema for editors is generated from this one.
 */

import { z } from 'zod';
import { MODEL_NAMES } from '../../checker/models/registry.ts';
import { VIOLATION_KINDS } from '../../checker/verdict-schema.ts';
import { DEFAULT_LOOKBACK_RUNS } from '../../history/store/nightly-run.ts';
import { validatedDescriptionSchema } from '../../systems/define/yaml/validate.ts';
import { SYSTEMS } from '../../systems/registry.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import { NETWORK_MODES } from '../../world/hosts.ts';
import { WORLD_NAMES } from '../../world/name.ts';
import { describeUnknownName } from '../input-error.ts';
import { plantedBugs } from '../spec/choices.ts';
import type { WithDefinitions } from '../spec/definitions.ts';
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
      error: ({ input }) => describeUnknownName('value', String(input), names),
    })
    .meta({ anyOf: [{ enum: names }, { pattern: '/|\\.([cm]?[jt]s|ya?ml)$' }] });
}
const workload = nameOrFile(WORKLOADS.keys());
/** A system may define faults of its own, so names are checked only when a nightly run is planned. */
const fault = z.string().meta({ examples: faultNames() });
const bug = oneOf(plantedBugs().map(({ name }) => name));
/** System options, like those that `--set` gives on the command line. */
const settings = z
  .record(z.string(), z.union([z.string(), z.number(), z.boolean()], 'expected a single value, as in "env.LOG: debug"'))
  .describe("The system's options, as with `--set`.");

const targetFields = {
  system: nameOrFile(SYSTEMS.keys())
    .optional()
    .describe("The system under test: a name, or a file such as `./store.js`. Default: the project's."),
  node: z
    .string()
    .min(1)
    .optional()
    .describe('In place of `system`: a program that speaks the Maelstrom protocol, such as `python3 ./node.py`.'),
  set: settings.optional(),
  model: nameOrFile(MODEL_NAMES)
    .optional()
    .describe("The model that judges the history: a name or a file. Default: the workload's."),
};
const expect = z.string().max(200).optional().describe('The consistency model to check, as with `--expect`.');

const matrixSchema = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]{0,30}$/, 'use lowercase letters, digits and dashes')
    .default('usual')
    .describe('Used in the names of its trials: lowercase letters, digits and dashes.'),
  ...targetFields,
  expect,
  world: z.enum(WORLD_NAMES).default('processes').describe('Where its trials run.'),
  workloads: z
    .array(workload)
    .min(1)
    .max(20)
    .optional()
    .describe("Names or files. Default: the project's `workload`, or those that suit the system."),
  faults: z
    .array(z.array(fault).max(50))
    .min(1)
    .max(200)
    .optional()
    .describe('Each entry is one set of faults; `[]` means no faults. Default: sets that suit the system.'),
  nodes: z
    .array(z.number().int().min(1).max(100))
    .min(1)
    .max(9)
    .optional()
    .describe("Sizes of the cluster. Default: the system's."),
  reads: z
    .array(z.enum(['read-index', 'lease']))
    .min(1)
    .max(2)
    .default(['read-index'])
    .describe('How the built-in cluster serves reads. Options of other systems belong in `set`.'),
  time: duration.optional().describe('How long clients and faults run. Default: `20s`; longer if failovers are slow.'),
  opTimeout: duration.optional().describe('How long a client waits for an answer. Default: `1s`.'),
  clients: z.number().int().min(1).max(1000).default(15).describe('Concurrent clients.'),
  rate: z
    .number()
    .int()
    .min(0)
    .max(1_000_000)
    .optional()
    .describe('Operations per second across all clients; 0 for no limit. Default: 400; for jobs, 50.'),
  seeds: z
    .number()
    .int()
    .min(1)
    .max(1000)
    .nullable()
    .default(null)
    .describe('Trials per item, regardless of the budget. With null, the items take turns until it is used up.'),
});

const canaryFieldsSchema = z.strictObject({
  bug: bug.optional().describe('A planted bug of the built-in cluster that must be found; `ordeal bugs` lists them.'),
  ...targetFields,
  workload: workload.optional().describe('What clients do: a name or a file.'),
  time: duration.optional().describe('How long each trial runs.'),
  expect: z
    .literal('violation')
    .default('violation')
    .describe('A canary must end in a violation. If it does not, the nightly run is broken.'),
  world: z.enum(WORLD_NAMES).optional().describe('Where it runs. Default: the simulator, if the system runs in it.'),
  by: z
    .enum(VIOLATION_KINDS)
    .default('linearizability')
    .describe(
      'The kind of violation that must catch it. In the simulator, `linearizability` means from the history alone.',
    ),
  faults: z.array(fault).max(50).optional().describe('The faults to inject.'),
  tries: z
    .number()
    .int()
    .min(1)
    .max(100_000)
    .nullable()
    .default(null)
    .describe(
      'Seeds to try before it counts as missed. Default: 200 in the simulator, 3 on processes, 10 with another system.',
    ),
});
export const canarySchema = canaryFieldsSchema
  .refine(
    ({ bug, system, node, set }) => (bug === undefined) !== ((system ?? node ?? set) === undefined),
    'name either a bug or a system, node or set of options that must fail',
  )
  // The same constraint, for the JSON Schema.
  .meta({ oneOf: [{ required: ['bug'] }, { anyOf: ['system', 'node', 'set'].map((key) => ({ required: [key] })) }] })
  .transform(({ expect: _violation, ...canary }) => canary);

const FAILURE_ID_ADVICE = 'give the twelve characters that a nightly run shows with the failure, in quotes';

const expectedFailureSchema = z.strictObject({
  failure: z
    .string(FAILURE_ID_ADVICE)
    .regex(/^[0-9a-f]{12}$/, FAILURE_ID_ADVICE)
    .describe('The failure id, in quotes.'),
  reason: z.string().trim().min(1).max(500).describe('Why it is not fixed yet, or where it is tracked.'),
  until: z
    .string()
    .refine((text) => z.iso.date().safeParse(text).success, 'is not a date: write for example 2027-01-31')
    .describe('The last day on which it is expected, in UTC, such as `2027-01-31`.'),
});

export const configSchema = z.strictObject({
  $schema: z.string().optional().describe('The path of `ordeal.schema.json`, for editors. Ordeal ignores it.'),
  ...targetFields,
  system: z
    .union([nameOrFile(SYSTEMS.keys()), validatedDescriptionSchema])
    .optional()
    .describe(
      'The system under test: a name, a file such as `./store.js`, or its description. Default: `raft`, the built-in cluster.',
    ),
  build: z
    .string()
    .optional()
    .describe("A shell command that builds the store. It runs once in this file's folder, before a command's trials."),
  workload: workload.optional().describe('What clients do: a name or a file. Default: `register`.'),
  expect,
  network: z
    .enum(NETWORK_MODES)
    .optional()
    .describe('How the nodes are linked, as with `--network`. Default: `proxies`, unless the system needs namespaces.'),
  budget: duration
    .prefault('30m')
    .describe('Wall time of the whole nightly run. With shards, it is the total across all of them.'),
  corpus: z
    .string()
    .nullable()
    .prefault('default')
    .describe(
      'The directory of regressions, relative to this file. `default` means `test/corpus` and those shipped with Ordeal; null means none.',
    ),
  canaries: z
    .array(canarySchema)
    .max(100)
    .optional()
    .describe("Trials that must fail, to show that bugs are still found. Default: the system's own, if it has any."),
  matrices: z
    .array(matrixSchema)
    .max(50)
    .prefault([{}])
    .describe('The trials of a nightly run. Default: matrices that suit the system.'),
  hunt: z
    .strictObject({
      share: z
        .number()
        .min(0)
        .max(1)
        .optional()
        .describe('The share of the budget for hunting; 0 for no hunt. Default: 0.25 to 0.75, to suit the system.'),
      time: duration
        .optional()
        .describe('The longest that a trial may last. Default: `5s`; on processes, longer if failovers are slow.'),
      world: z.enum(WORLD_NAMES).optional().describe('Where it hunts. Default: as for `ordeal hunt`.'),
      faults: z
        .array(fault)
        .max(50)
        .optional()
        .describe('The faults to choose from. Default: for a named system, those of its matrices.'),
      largeValues: z
        .boolean()
        .optional()
        .describe('If false, no seed has long keys, long values or bulk keys, as with `--no-large-values`.'),
      finds: z
        .number()
        .int()
        .min(1)
        .max(50)
        .default(3)
        .describe('Stops the hunt after this many different failures. Known ones do not count.'),
    })
    .prefault({})
    .describe('The hunt with random trials that ends a nightly run.'),
  expectedFailures: z
    .array(expectedFailureSchema)
    .max(100)
    .refine((all) => new Set(all.map(({ failure }) => failure)).size === all.length, 'names a failure twice')
    .default([])
    .describe('Known violations that are shown, but do not fail the nightly run.'),
  memory: z
    .strictObject({
      nights: z
        .number()
        .int()
        .min(1)
        .max(365)
        .default(DEFAULT_LOOKBACK_RUNS)
        .describe('How many past nightly runs to compare with.'),
      keepTrials: z
        .number()
        .int()
        .min(0)
        .max(3650)
        .default(DEFAULT_LOOKBACK_RUNS)
        .describe('For how many nightly runs the results folder keeps trials that passed.'),
    })
    .prefault({})
    .describe('What the results folder keeps of past nightly runs.'),
});

/** The workloads that fit a system's client. Only running the system tells, so no file holds them. */
export const discoveredWorkloadsSchema = z.object({
  system: z.string(),
  /** Tells apart the matrices of one system, whose options may change the client. */
  settings: z.string(),
  workloads: z.array(z.string()).min(1),
});
export type DiscoveredWorkloads = z.output<typeof discoveredWorkloadsSchema>;

export type Config = Omit<z.output<typeof configSchema>, 'system'> & {
  system?: string | undefined;
  discoveredWorkloads?: readonly DiscoveredWorkloads[] | undefined;
} & WithDefinitions;
export type Matrix = Config['matrices'][number];
export type CanaryConfig = z.output<typeof canarySchema>;

/** The schema for editors, as JSON text. */
export function buildConfigJsonSchema(): string {
  const schema = z.toJSONSchema(configSchema, { io: 'input' });
  return `${JSON.stringify({ title: "Ordeal's configuration", ...schema }, null, 2)}\n`;
}
