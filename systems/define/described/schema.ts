/** A plain system as YAML describes it. The fields are those of a system file, with lists of words in place of functions. */

import { z } from 'zod';
import { LEVEL_NAMES, usualName } from '../../../checker/isolation/src/index.ts';
import { NODES_OF_ROLES_MAX } from '../roles.ts';
import { hasPlaceholder, scriptWithPlaceholder } from './placeholders.ts';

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
  .describe('the program and its arguments; placeholders such as "{port}" stay inside their argument');
const environment = z.record(z.string(), word).describe('variables to add');
const program = z.strictObject({ command, environment: environment.optional() }, 'must have a "command"');
const milliseconds = z.number().int().min(0).max(600_000);
const names = z.array(z.string());

const ready = z
  .strictObject({
    http: z.string().startsWith('/').optional().describe('a path on its first port that must answer with success'),
    output: z.string().min(1).optional().describe('a text that it writes once it is ready'),
    command: command.optional().describe('a program that must exit with 0'),
  })
  .refine((checks) => Object.keys(checks).length === 1, 'name one of http, output and command')
  .describe('default: its first port accepts connections');

const node = {
  command: command.optional(),
  environment: environment.optional(),
  ready: ready.optional(),
  prepare: program.optional().describe('runs once when the nodes are ready, with the placeholders of the first'),
  startOrder: z.enum(['together', 'one-by-one']).optional(),
};

const role = z.strictObject({
  ...node,
  count: z.number().int().min(1).max(NODES_OF_ROLES_MAX).optional().describe('default: 1'),
  after: names.optional().describe('the roles that must be ready before it starts'),
  clients: z.boolean().optional().describe('whether clients connect to it'),
  disk: z.boolean().optional().describe('false if it keeps no data'),
  ports: names.optional().describe('names of its ports; [] if it listens on none'),
});

export const descriptionSchema = z
  .strictObject({
    name: z.string().min(1).default('my-system'),
    summary: z.string().optional(),
    version: z.coerce.string().optional(),
    nodes: z.number().int().min(1).max(9).optional().describe('default: 3'),
    options: z
      .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.array(word).min(1)]))
      .optional()
      .describe('what --set can change: a default, or a list of values with the default first'),
    ...node,
    ports: z.array(z.string()).min(1).optional().describe('names of the ports of a node; clients use the first'),
    roles: z.record(z.string(), role).optional().describe('in place of nodes and command, for nodes of several kinds'),
    urls: z.array(z.url()).min(1).optional().describe('in place of command: the addresses of a running cluster'),
    client: program
      .refine(
        (one) => ![...one.command, ...Object.values(one.environment ?? {})].some(hasPlaceholder),
        'one program serves all nodes, so it takes no placeholders: each request names the node and the options',
      )
      .describe('a program that speaks JSON lines'),
    network: z.enum(['proxies', 'namespaces']).optional(),
    isolation: z
      .preprocess((name) => usualName(String(name)), z.enum(LEVEL_NAMES))
      .optional()
      .describe('what its transactions promise'),
    raft: z.boolean().optional().describe('whether two leaders of one term are a violation'),
    startMs: z.number().int().min(100).max(3_600_000).optional(),
    failoverMs: milliseconds.optional().describe('how long it takes to replace a leader'),
    syncsWithFsync: z.boolean().optional().describe('true if only fsync, fdatasync or O_SYNC make its data durable'),
    recoveryMs: milliseconds.min(100).optional(),
    unsupportedFaults: z
      .record(z.string(), z.string())
      .optional()
      .describe('faults that do not apply, each with the reason'),
  })
  .refine((one) => (one.command ?? one.roles ?? one.urls) !== undefined, 'it needs one of command, roles and urls');

export type Description = z.output<typeof descriptionSchema>;
export type NodeDescription = z.output<typeof role>;
