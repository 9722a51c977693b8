/**
 * The zod schemas that validate a user's system or node definition. system.ts and hosted/node.ts document the fields.
 */

import { z } from 'zod';
import { functionSchema, schemaMatching } from '../../runtime/matching-schema.ts';
import { NETWORK_MODES } from '../../world/hosts.ts';
import type { NodeDefinition } from './hosted/node.ts';
import { KEY_COUNT_MIN } from './limits.ts';
import { NODES_OF_ROLES_MAX } from './roles.ts';
import type { AnySystem, OptionDefaults, System } from './system.ts';

export const millisecondsSchema = z.number().int().min(0).max(600_000);
export const holdTimeSchema = z.number().int().min(0).max(86_400_000);
const names = z.array(z.string());
const PORTS_FORM = 'write ports as names, [client, peer], or as names with numbers, { client: 2379, peer: 2380 }';
const portNumber = z.number(PORTS_FORM).int().min(1).max(65_535);
// An object lists keys that look like numbers first, whatever order they were written in.
const fixedPorts = z.record(z.string().regex(/\D/), portNumber, PORTS_FORM);
const ports = z.union([z.array(z.string(PORTS_FORM)), fixedPorts], PORTS_FORM);
const callback = functionSchema.optional();
/** Any value is turned into text. */
const environment = z.record(z.string(), z.custom<string | number | undefined>()).optional();

const isScalar = (value: unknown): boolean => ['string', 'number', 'boolean'].includes(typeof value);
const option = z.custom<OptionDefaults[string]>(
  (value) => (Array.isArray(value) ? value.length > 0 && value.every(isScalar) : isScalar(value)),
  'must be a text, a number, a boolean, or a list of the allowed values',
);

const program = z.strictObject({
  command: z.array(z.union([z.string(), z.number()]), 'must be a list, such as ["python3", "./client.py"]').min(1),
  environment,
  env: environment,
});

const customFault = z.strictObject({
  summary: z.string().optional(),
  targets: z
    .array(z.enum(['one', 'minority', 'majority', 'all', 'leader']))
    .min(1)
    .optional(),
  role: z.string().optional(),
  inject: functionSchema,
  evidence: functionSchema,
  heal: callback,
});

const systemOrRoleFields = {
  command: callback,
  ready: callback,
  prepare: callback,
  joinStep: callback,
  status: callback,
  time: callback,
  startOrder: z.enum(['together', 'one-by-one']).optional(),
};

export const roleSchema = z.strictObject({
  ...systemOrRoleFields,
  count: z.number().int().min(1).max(NODES_OF_ROLES_MAX).optional(),
  after: names.optional(),
  clients: z.boolean().optional(),
  disk: z.boolean().optional(),
  ports: ports.optional(),
});

const systemOrNodeFields = {
  name: z.string().min(1),
  nodes: z.number().int().min(1).max(9).optional(),
  options: z.record(z.string(), option).optional(),
  raft: z.boolean().optional(),
  majorityServes: z.boolean().optional(),
  leaderOnly: z.literal([true, false, 'writes'], 'must be true, false or "writes"').optional(),
  limits: z
    .strictObject({
      keyBytes: z.number().int().min(0).optional(),
      valueBytes: z.number().int().min(0).optional(),
      keyCount: z
        .number()
        .int()
        .min(KEY_COUNT_MIN, `must be ${KEY_COUNT_MIN} or more, or the store has no room for a trial`)
        .optional(),
    })
    .optional(),
  holdMs: z.union([holdTimeSchema, functionSchema], 'must be a number of milliseconds').optional(),
};

export const systemSchema = schemaMatching<Omit<System, 'client'> & Pick<AnySystem, 'client'>>()(
  z.object({
    ...systemOrNodeFields,
    client: z.union(
      [functionSchema, program],
      'must be a function, or a program: { command: ["python3", "./client.py"] }',
    ),
    ...systemOrRoleFields,
    summary: z.string().optional(),
    version: z.union([z.string(), functionSchema], 'must be a text or a function').optional(),
    roles: z.record(z.string(), roleSchema).optional(),
    namedNodes: names.optional(),
    ports: ports.refine((given) => Object.keys(given).length > 0, 'must have at least one port').optional(),
    network: z.enum(NETWORK_MODES).optional(),
    needsSetuid: z.boolean().optional(),
    startMs: z.number().int().min(100).max(3_600_000).optional(),
    urls: z.array(z.url()).min(1).optional(),
    urlsGiven: callback,
    cleanUp: callback,
    isolation: callback,
    rangeSnapshots: z.union([z.boolean(), functionSchema]).optional(),
    failoverMs: z.union([millisecondsSchema, functionSchema], 'must be a number of milliseconds').optional(),
    recoveryMs: millisecondsSchema.min(100).optional(),
    syncsWithFsync: z.boolean().optional(),
    hasCheckpoints: z.boolean().optional(),
    afterHealing: callback,
    admin: z
      .object({
        add: callback,
        remove: callback,
        transfer: callback,
        compact: callback,
        startsEmpty: z.boolean().optional(),
      })
      .optional(),
    faults: z.record(z.string(), customFault).optional(),
    unsupportedFaults: z.record(z.string(), z.string()).optional(),
    kill: callback,
    restart: callback,
    pause: callback,
    resume: callback,
    cut: callback,
    reaches: callback,
  }),
);

export const nodeSchema = schemaMatching<NodeDefinition>()(
  z.object({
    ...systemOrNodeFields,
    operations: names.min(1),
    start: functionSchema,
    // A list of functions works too, with their positions as names.
    invariants: z
      .preprocess(
        (invariants) => (Array.isArray(invariants) ? { ...invariants } : invariants),
        z.record(z.string(), functionSchema),
      )
      .optional(),
  }),
);
