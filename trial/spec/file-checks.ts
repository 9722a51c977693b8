/** Checks what a user's file exports. */

import { isMainThread } from 'node:worker_threads';
import { z } from 'zod';
import { BUILT_IN_FAULTS } from '../../nemesis/registry.ts';
import { TARGETS } from '../../nemesis/targets.ts';
import { NODES_OF_ROLES_MAX } from '../../systems/define/roles.ts';
import type { System } from '../../systems/define/system.ts';
import { nearest } from '../input-error.ts';
import { specSchema } from './schema.ts';

const method = z.custom<unknown>((value) => typeof value === 'function', 'must be a function');
const modelSchema = z.looseObject({ init: method, step: method, key: method.optional() });
const isFreeFaultName = (name: string): boolean =>
  /^[a-z][\w-]{0,39}$/i.test(name) && ![...BUILT_IN_FAULTS.keys(), 'all', 'none'].includes(name);
const ownFaultsSchema = z
  .record(
    z.string(),
    z.strictObject({
      summary: z.string().optional(),
      targets: z.array(z.enum(TARGETS)).min(1).optional(),
      role: z.string().optional(),
      inject: method,
      evidence: method,
      heal: method.optional(),
    }),
  )
  .refine(
    (faults) => Object.keys(faults).every(isFreeFaultName),
    'each name must be one word that no built-in fault has',
  );
const programSchema = z.strictObject({
  command: z.array(z.union([z.string(), z.number()]), 'must be a list, such as ["python3", "./client.py"]').min(1),
  environment: z.record(z.string(), z.unknown()).optional(),
});
const roleSchema = z.strictObject({
  count: z.number().int().min(1).max(NODES_OF_ROLES_MAX).optional(),
  after: z.array(z.string()).optional(),
  clients: z.boolean().optional(),
  disk: z.boolean().optional(),
  ports: z.array(z.string()).optional(),
  startOrder: z.enum(['together', 'one-by-one']).optional(),
  ...Object.fromEntries(['command', 'ready', 'prepare', 'status', 'time'].map((name) => [name, method.optional()])),
});
const SCHEMAS = {
  system: z.looseObject({
    name: z.string().min(1),
    client: z.union(
      [method, programSchema],
      'must be a function, or a program: { command: ["python3", "./client.py"] }',
    ),
    roles: z.record(z.string(), roleSchema).optional(),
    command: method.optional(),
    version: z.union([z.string(), method]).optional(),
    failoverMs: z.union([z.number().int().min(0).max(600_000), method], 'must be a number of milliseconds').optional(),
    recoveryMs: z.number().int().min(100).max(600_000).optional(),
    raft: z.boolean().optional(),
    afterHealing: method.optional(),
    ready: method.optional(),
    time: method.optional(),
    faults: ownFaultsSchema.optional(),
    unsupportedFaults: z.partialRecord(z.enum([...BUILT_IN_FAULTS.keys()]), z.string()).optional(),
    ports: z.array(z.string()).min(1).optional(),
    network: z.enum(['proxies', 'namespaces']).optional(),
    startMs: specSchema.shape.startMs,
    startOrder: z.enum(['together', 'one-by-one']).optional(),
    urls: z.array(z.url()).min(1).optional(),
    nodes: z.number().int().min(1).max(9).optional(),
  }),
  node: z.looseObject({
    name: z.string().min(1),
    operations: z.array(z.string()).min(1),
    start: method,
    raft: z.boolean().optional(),
    nodes: z.number().int().min(1).max(9).optional(),
  }),
  workload: z
    .looseObject({
      name: z.string().min(1),
      next: method,
      model: z.union([z.string(), modelSchema]).optional(),
      judge: z.union([method, z.string(), modelSchema]).optional(),
    })
    .refine(({ model, judge }) => (model === undefined) !== (judge === undefined), {
      path: ['model'],
      message: 'exactly one of "model" and "judge" is required',
    }),
  model: modelSchema,
};

const SYSTEM_FIELDS = [
  ...Object.keys(SCHEMAS.system.shape),
  ...['summary', 'options', 'urlsGiven', 'prepare', 'cleanUp', 'isolation', 'status', 'admin'],
  ...['kill', 'restart', 'pause', 'resume', 'cut'],
];

/** A system may have fields of its own, so a near miss is only a warning. Workers leave it to the process that started them. */
export function warnOfMisspeltFields(name: string, system: System): void {
  if (!isMainThread || process.send !== undefined) return;
  for (const field of Object.keys(system)) {
    const meant = nearest(field, SYSTEM_FIELDS) ?? field;
    if (meant !== field) console.warn(`ordeal: ${name}: the field "${field}" is ignored; did you mean "${meant}"?`);
  }
}

export function problemOfExport(role: keyof typeof SCHEMAS, value: unknown): string | null {
  if (role === 'node')
    for (const field of Object.keys(value as object)) {
      // A misspelt "invariants" would turn checks off.
      const meant = nearest(field, ['invariants']) ?? field;
      if (!(meant in (value as object))) return `has the unknown field "${field}"; did you mean "${meant}"?`;
    }
  const { error } = SCHEMAS[role].safeParse(value);
  const [issue] = error?.issues ?? [];
  if (issue === undefined) return role === 'system' ? problemOfSystem(value as System) : null;
  return issue.path.length === 0 ? `is not a ${role}` : `has no valid "${issue.path.join('.')}": ${issue.message}`;
}

function problemOfSystem(system: System): string | null {
  const hasStatus = [system, ...Object.values(system.roles ?? {})].some(({ status }) => status !== undefined);
  return system.raft && !hasStatus && typeof system.client === 'function' ? 'has "raft", but no "status"' : null;
}
