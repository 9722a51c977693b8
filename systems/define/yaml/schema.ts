/**
 * The zod schema of a description: a system written in YAML. Its fields are those of a system file (../system.ts), with
 * command lines in place of functions. The `describe` texts become the reference page.
 */

import { z } from 'zod';
import { LEVEL_NAMES, normalizeLevelName } from '../../../checker/isolation/src/index.ts';
import { holdTimeSchema, millisecondsSchema, roleSchema, systemSchema } from '../schema.ts';
import type { Role, System } from '../system.ts';
import { hasPlaceholder } from './placeholders.ts';
import { findShellScript } from './shell-text.ts';

const systemFields = systemSchema.shape;

/** Makes the compiler require a schema for each data field of T, and allow one for each of its functions. */
type YamlShape<T> = { [Field in keyof T]?: z.ZodType } & {
  [Field in keyof T as NonNullable<T[Field]> extends CallableFunction ? never : Field]-?: z.ZodType;
} & Record<'environment' | 'files' | 'setup' | 'starts' | 'join', z.ZodType> & { lists?: z.ZodType };

/** Without quotes, YAML reads `{port}` as a map with one empty entry. */
const unquotedPlaceholder = z
  .record(z.string(), z.unknown())
  .refine((map) => JSON.stringify(Object.values(map)) === '[null]', 'put each word that has a placeholder in quotes')
  .transform((map) => `{${Object.keys(map)[0]}}`);
const scalarText = z.union([
  z.string(),
  z.number().transform(String),
  z.boolean().transform(String),
  unquotedPlaceholder,
]);
const command = z
  .array(scalarText, 'must be a list of words, such as [python3, ./store.py, --port, "{port}"]')
  .min(1)
  .refine((args) => args.length > 1 || !/^[^/]* /.test(String(args[0])), 'separate its words with commas')
  .refine(
    (args) => !hasPlaceholder(findShellScript(args)),
    'a placeholder must not become shell text: pass it after the script and use "$1", or put it into "environment"',
  )
  .describe('The program and its arguments, as a list of words.');
const environment = z.record(z.string(), scalarText).describe('Environment variables to add.');
const program = z.strictObject({ command, environment: environment.optional() }, 'must have a "command"');

const queryFields = {
  http: z.string().startsWith('/').optional().describe('A path to get from the node.'),
  port: z.string().optional().describe('The name of the port for `http`. Default: the first.'),
  command: command.optional().describe('A program that writes the answer, and exits with 0.'),
};
const hasExactlyOneMethod = ({
  http,
  command,
  output,
}: Partial<Record<'http' | 'command' | 'output', unknown>>): boolean =>
  [http, command, output].filter((method) => method !== undefined).length === 1;
const pattern = z.string().min(1).optional();

const status = z
  .strictObject({
    ...queryFields,
    leader: pattern.describe(
      "A pattern that only a leader's answer matches; reports show other nodes as `not leading`. Without it, the answer must be a status in JSON.",
    ),
    term: pattern.describe('A pattern whose first group is the term.'),
    members: pattern.describe(
      "A pattern that matches once for each member. Its first group is the node's name or number.",
    ),
  })
  .refine(hasExactlyOneMethod, 'name one of http and command')
  .refine(
    ({ leader, term, members }) => leader !== undefined || (term ?? members) === undefined,
    '"term" and "members" need "leader"',
  );

const start = z
  .strictObject({
    arguments: z.array(scalarText).optional().describe('Words to append to `command`.'),
    environment: environment.optional(),
  })
  .optional();
const starts = z.strictObject({
  bootstrap: start.describe('The first start of the first node. Default: `first`.'),
  first: start.describe('The first start of a node, and its start after a wipe.'),
  restart: start.describe('A start with the data of an earlier one.'),
  join: start.describe('The start of a removed member that returns. If this is given, its directory is emptied first.'),
});

const files = z.record(z.string(), scalarText).superRefine((templates, context) => {
  for (const name of Object.keys(templates))
    if (hasPlaceholder(name) || name.split('/').some((part) => ['', '.', '..'].includes(part)))
      context.addIssue({
        code: 'custom',
        path: [name],
        message: "must be a plain path inside the node's directory, such as conf/store.cfg",
      });
});

const list = z
  .strictObject({
    each: z
      .union([z.string(), z.array(scalarText).min(1)], 'must be a text in quotes, or a list of words')
      .describe('The text for one node, which is called `member` here. A list of words gives separate arguments.'),
    of: z
      .string()
      .optional()
      .describe("`nodes` for all of the node's own role, `peers` for the others, or a role. Default: `nodes`."),
    separator: z.string().optional().describe('What stands between two texts. Default: a comma.'),
  })
  .refine(
    ({ each, separator }) => typeof each === 'string' || separator === undefined,
    'a list of words has no "separator"',
  );

const admin = z.strictObject({
  add: program.optional().describe('A program that adds `member` to the cluster.'),
  remove: program.optional().describe('A program that takes `member` out of the cluster.'),
  transfer: program.optional().describe('A program that hands the leadership to `member`, for the fault `transfer`.'),
});

const ready = z
  .strictObject({
    http: queryFields.http.describe('A path on the node that must answer with success.'),
    port: queryFields.port,
    output: z.string().min(1).optional().describe('A text that the node writes once it is ready.'),
    command: command.optional().describe('A program that must exit with 0.'),
  })
  .refine(hasExactlyOneMethod, 'name one of http, output and command')
  .describe(
    'How to tell that a node is ready: one of `http`, `output` and `command`. Default: its first port accepts connections.',
  );

const nodeFields = {
  command: command
    .optional()
    .describe('The program of a node and its arguments. A placeholder such as `"{port}"` stays inside its word.'),
  environment: environment.optional(),
  ready: ready.optional(),
  prepare: program
    .optional()
    .describe('A program that runs once when the nodes are ready, with the placeholders of the first node.'),
  startOrder: systemFields.startOrder.describe(
    "With `one-by-one`, each node's first start waits until the node before it is ready. Default: `together`.",
  ),
  files: files
    .optional()
    .describe("Files to write into the node's directory before it starts: a template for each path."),
  setup: command
    .optional()
    .describe('A program that the node runs before `command` if it has no data yet, such as `initdb`.'),
  starts: starts.optional().describe('What each kind of start adds to `command` and `environment`.'),
  join: program
    .optional()
    .describe('A program that brings a node into the cluster. It runs after `prepare`, for each node but the first.'),
  status: status
    .optional()
    .describe("How to ask a node whether it leads. Default: the client's `status`, if it has one."),
  time: z
    .strictObject(queryFields)
    .refine(hasExactlyOneMethod, 'name one of http and command')
    .optional()
    .describe('How to ask a node for its wall clock, which proves that the fault `clock` reached it.'),
};

const role = z.strictObject({
  ...nodeFields,
  count: roleSchema.shape.count.describe('How many nodes have this role. Default: 1.'),
  after: roleSchema.shape.after.describe('The roles that must be ready before its first start.'),
  clients: roleSchema.shape.clients.describe('True if clients connect to its nodes. Default: `false`.'),
  disk: roleSchema.shape.disk.describe('False if it keeps no data. Default: `true`.'),
  ports: roleSchema.shape.ports.describe("Names of its ports; `[]` if it listens on none. Default: the system's."),
} satisfies YamlShape<Role>);

/** The order of the fields is part of the digest that stored trials have of a description. */
export const descriptionSchema = z
  .strictObject({
    name: systemFields.name.default('my-system').describe('What lists and reports call the system.'),
    summary: systemFields.summary.describe('A one-line description, shown in lists.'),
    version: z
      .preprocess((text) => unquotedPlaceholder.safeParse(text).data ?? text, z.coerce.string())
      .optional()
      .describe('The version of the store, shown at the head of each report.'),
    nodes: systemFields.nodes.describe(
      'Size of the cluster. Default: 3; a hunt also tries 5, unless members are written out.',
    ),
    options: z
      .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.array(scalarText).min(1)]))
      .optional()
      .describe('What `--set` can change. Each option has a default, or a list of values with the default first.'),
    ...nodeFields,
    ports: systemFields.ports.describe(
      'Names of the ports of a node, if it listens on several. Clients use the first. With `network: namespaces` they may have fixed numbers: `{ client: 2379, peer: 2380 }`.',
    ),
    roles: z
      .record(z.string(), role)
      .optional()
      .describe('In place of `nodes` and `command`, for nodes of several kinds.'),
    urls: systemFields.urls.describe('In place of `command`: the addresses of a running cluster.'),
    client: program
      .refine(
        (value) => ![...value.command, ...Object.values(value.environment ?? {})].some(hasPlaceholder),
        'one program serves all nodes, so it takes no placeholders: each request names the node and the options',
      )
      .describe('The program that serves all clients, in JSON lines. It takes no placeholders.'),
    network: systemFields.network.describe('Use `namespaces` if proxies cannot link the nodes. Default: `proxies`.'),
    needsSetuid: systemFields.needsSetuid.describe(
      "True if a node runs a program with setuid, setgid or a file capability, such as `sudo`. Ordeal then does not watch the nodes' connections, and a pass with network faults has that as a gap.",
    ),
    isolation: z
      .preprocess((name) => normalizeLevelName(String(name)), z.enum(LEVEL_NAMES))
      .optional()
      .describe('The isolation level that its transactions promise. Default: `strict-serializable`.'),
    rangeSnapshots: z
      .boolean()
      .optional()
      .describe('True if a `scan` shows all its keys at one moment. By default, each key may be read at another.'),
    raft: systemFields.raft.describe(
      'True if `status` gives a Raft role and term. Two leaders of one term are then a violation, and so is a former leader that serves in a lower term.',
    ),
    majorityServes: systemFields.majorityServes.describe(
      'True if a healthy majority must serve within `recoveryMs` while the other nodes are down or cut off. Default: true with `raft: true`, or with a `failoverMs` above 0.',
    ),
    leaderOnly: systemFields.leaderOnly.describe(
      'True if only the leader serves, or `writes` if only it takes writes. Otherwise every node must serve, unless its answer counts as not done.',
    ),
    limits: systemFields.limits.describe(
      'What the store takes: `{ keyBytes: 250, valueBytes: 1000, keyCount: 5000 }`. `valueBytes: 0` means only numbers. Without a limit, keys and values may be texts, long and many.',
    ),
    startMs: systemFields.startMs.describe('How long a node may take to become ready. Default: 30 s.'),
    failoverMs: millisecondsSchema
      .optional()
      .describe('How long the store takes to replace a leader; 0 if it never does.'),
    holdMs: holdTimeSchema
      .optional()
      .describe('How long a lease lasts from the call of its `acquire`; 0 for a lock that never expires.'),
    syncsWithFsync: systemFields.syncsWithFsync.describe(
      'True if only `fsync`, `fdatasync` or `O_SYNC` make its data durable.',
    ),
    hasCheckpoints: systemFields.hasCheckpoints.describe(
      'False if it never takes a checkpoint or a snapshot, and never compacts.',
    ),
    recoveryMs: systemFields.recoveryMs.describe(
      'How long the store may take to serve while no fault is active. Default: 30 s, or three failovers.',
    ),
    unsupportedFaults: systemFields.unsupportedFaults.describe(
      'Built-in faults that do not apply, each with the reason.',
    ),
    lists: z
      .record(z.string(), list)
      .optional()
      .describe('Lists of nodes in a format of your own, for `{lists.NAME}`.'),
    admin: admin.optional().describe('Programs that change the members or the leader, for the faults that need them.'),
    afterHealing: program
      .optional()
      .describe('A program that runs once all faults are healed, with the placeholders of the first node.'),
  } satisfies YamlShape<Omit<System, 'faults' | 'namedNodes'>>)
  .refine(
    (value) => (value.command ?? value.roles ?? value.urls) !== undefined,
    'it needs one of command, roles and urls',
  );

export type SystemDescription = z.output<typeof descriptionSchema>;
export type NodeDescription = z.output<typeof role>;
