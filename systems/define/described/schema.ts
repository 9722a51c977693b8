/** A plain system as YAML describes it. The fields are those of a system file, with lists of words in place of functions. */

import { z } from 'zod';
import { LEVEL_NAMES, usualName } from '../../../checker/isolation/src/index.ts';
import { milliseconds, roleSchema, systemSchema } from '../schema.ts';
import type { Role, System } from '../system.ts';
import { hasPlaceholder, scriptWithPlaceholder } from './placeholders.ts';

const system = systemSchema.shape;

/** YAML has each field that can hold data, and may have a stand-in for a function. */
type Described<T> = { [Field in keyof T]?: z.ZodType } & {
  [Field in keyof T as NonNullable<T[Field]> extends CallableFunction ? never : Field]-?: z.ZodType;
} & { environment: z.ZodType };

/** Without quotes, YAML reads `{port}` as a map with one empty entry. */
const bare = z
  .record(z.string(), z.unknown())
  .refine((map) => JSON.stringify(Object.values(map)) === '[null]', 'put each word that has a placeholder in quotes')
  .transform((map) => `{${Object.keys(map)[0]}}`);
const word = z.union([z.string(), z.number().transform(String), z.boolean().transform(String), bare]);
const command = z
  .array(word, 'must be a list of words, such as [python3, ./store.py, --port, "{port}"]')
  .min(1)
  .refine((words) => words.length > 1 || !/^[^/]* /.test(String(words[0])), 'separate its words with commas')
  .refine(
    (words) => scriptWithPlaceholder(words) < 0,
    'a placeholder must not become shell text: pass it after the script and use "$1", or put it into "environment"',
  )
  .describe('The program and its arguments, as a list of words.');
const environment = z.record(z.string(), word).describe('Environment variables to add.');
const program = z.strictObject({ command, environment: environment.optional() }, 'must have a "command"');

const ready = z
  .strictObject({
    http: z
      .string()
      .startsWith('/')
      .optional()
      .describe("A path on the node's first port that must answer with success."),
    output: z.string().min(1).optional().describe('A text that the node writes once it is ready.'),
    command: command.optional().describe('A program that must exit with 0.'),
  })
  .refine((checks) => Object.keys(checks).length === 1, 'name one of http, output and command')
  .describe(
    'How to tell that a node is ready: one of `http`, `output` and `command`. Default: its first port accepts connections.',
  );

const node = {
  command: command
    .optional()
    .describe('The program of a node and its arguments. A placeholder such as `"{port}"` stays inside its word.'),
  environment: environment.optional(),
  ready: ready.optional(),
  prepare: program
    .optional()
    .describe('A program that runs once when the nodes are ready, with the placeholders of the first node.'),
  startOrder: system.startOrder.describe(
    "With `one-by-one`, each node's first start waits until the node before it is ready. Default: `together`.",
  ),
};

const role = z.strictObject({
  ...node,
  count: roleSchema.shape.count.describe('How many nodes have this role. Default: 1.'),
  after: roleSchema.shape.after.describe('The roles that must be ready before its first start.'),
  clients: roleSchema.shape.clients.describe('True if clients connect to its nodes. Default: `false`.'),
  disk: roleSchema.shape.disk.describe('False if it keeps no data. Default: `true`.'),
  ports: roleSchema.shape.ports.describe("Names of its ports; `[]` if it listens on none. Default: the system's."),
} satisfies Described<Role>);

/** The order of the fields is part of the digest that stored trials have of a description. */
export const descriptionSchema = z
  .strictObject({
    name: system.name.default('my-system').describe('What lists and reports call the system.'),
    summary: system.summary.describe('A one-line description, shown in lists.'),
    version: z.coerce.string().optional().describe('The version of the store, shown at the head of each report.'),
    nodes: system.nodes.describe('Size of the cluster. Default: 3.'),
    options: z
      .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.array(word).min(1)]))
      .optional()
      .describe('What `--set` can change. Each option has a default, or a list of values with the default first.'),
    ...node,
    ports: system.ports.describe('Names of the ports of a node, if it listens on several. Clients use the first.'),
    roles: z
      .record(z.string(), role)
      .optional()
      .describe('In place of `nodes` and `command`, for nodes of several kinds.'),
    urls: system.urls.describe('In place of `command`: the addresses of a running cluster.'),
    client: program
      .refine(
        (one) => ![...one.command, ...Object.values(one.environment ?? {})].some(hasPlaceholder),
        'one program serves all nodes, so it takes no placeholders: each request names the node and the options',
      )
      .describe('The program that serves all clients, in JSON lines. It takes no placeholders.'),
    network: system.network.describe('Use `namespaces` if proxies cannot link the nodes. Default: `proxies`.'),
    isolation: z
      .preprocess((name) => usualName(String(name)), z.enum(LEVEL_NAMES))
      .optional()
      .describe('The isolation level that its transactions promise. Default: `strict-serializable`.'),
    raft: system.raft.describe(
      "True if the client's `status` gives a Raft role and term. Two leaders of one term are then a violation.",
    ),
    startMs: system.startMs.describe('How long a node may take to become ready. Default: 30 s.'),
    failoverMs: milliseconds.optional().describe('How long the store takes to replace a leader; 0 if it never does.'),
    syncsWithFsync: system.syncsWithFsync.describe(
      'True if only `fsync`, `fdatasync` or `O_SYNC` make its data durable.',
    ),
    recoveryMs: system.recoveryMs.describe(
      'How long the store may take to serve while no fault is active. Default: 30 s, or three failovers.',
    ),
    unsupportedFaults: system.unsupportedFaults.describe('Built-in faults that do not apply, each with the reason.'),
  } satisfies Described<Omit<System, 'admin' | 'faults'>>)
  .refine((one) => (one.command ?? one.roles ?? one.urls) !== undefined, 'it needs one of command, roles and urls');

export type Description = z.output<typeof descriptionSchema>;
export type NodeDescription = z.output<typeof role>;
