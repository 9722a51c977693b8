/** Validates the export of a user's system, node, workload or model file, and warns of fields that would be ignored. */

import { isMainThread } from 'node:worker_threads';
import { z } from 'zod';
import { type Model, OPTIONAL_FUNCTIONS, type OptionalFunction } from '../../checker/models/user/user-model.ts';
import { declarationsSchema } from '../../history/schemas/declarations.ts';
import { BUILT_IN_FAULTS } from '../../nemesis/registry.ts';
import { functionSchema, schemaMatching } from '../../runtime/matching-schema.ts';
import { nodeSchema, systemSchema } from '../../systems/define/schema.ts';
import type { System } from '../../systems/define/system.ts';
import type { Workload } from '../../workload/workload.ts';
import { findClosestName } from '../input-error.ts';

/** Only a function counts as a hint, so nothing is refused here. */
const hintFields = Object.fromEntries(OPTIONAL_FUNCTIONS.map((name) => [name, z.unknown().optional()])) as unknown as {
  [Name in OptionalFunction]: z.ZodOptional<typeof functionSchema>;
};

const modelSchema = schemaMatching<Model>()(
  z.object({
    name: z.string().optional(),
    init: functionSchema,
    step: functionSchema,
    key: functionSchema.optional(),
    nondeterministic: z.boolean().optional(),
    ...hintFields,
  }),
);

const workloadSchema = schemaMatching<Workload>()(
  z.object({
    name: z.string().min(1),
    summary: z.string().optional(),
    next: functionSchema,
    model: z.union([z.string(), modelSchema]).optional(),
    judge: z.union([functionSchema, z.string(), modelSchema]).optional(),
    needs: z.array(z.string()).optional(),
    operations: declarationsSchema.optional(),
    keys: z.number().optional(),
    operationsPerKey: z.number().optional(),
    ratePerSecond: z.number().optional(),
    mayRefuse: z.boolean().optional(),
    agreesInMs: z.number().min(0).optional(),
    last: functionSchema.optional(),
    sees: functionSchema.optional(),
    readOn: functionSchema.optional(),
  }),
);

const isFreeFaultName = (name: string): boolean =>
  /^[a-z][\w-]{0,39}$/i.test(name) && ![...BUILT_IN_FAULTS.keys(), 'all', 'none'].includes(name);

const SCHEMAS = {
  // Only here are the names of the built-in faults known.
  system: systemSchema.extend({
    faults: systemSchema.shape.faults.refine(
      (faults = {}) => Object.keys(faults).every(isFreeFaultName),
      'each name must be one word that no built-in fault has',
    ),
    unsupportedFaults: z.partialRecord(z.enum([...BUILT_IN_FAULTS.keys()]), z.string()).optional(),
  }),
  node: nodeSchema,
  workload: workloadSchema.refine(({ model, judge }) => (model === undefined) !== (judge === undefined), {
    path: ['model'],
    message: 'exactly one of "model" and "judge" is required',
  }),
  model: modelSchema,
};

type ExportKind = keyof typeof SCHEMAS;

/** The known fields of a value, also those that it inherits from a class. Null counts as left out. */
export function pickKnownFields<T extends object>(role: ExportKind, value: T): T {
  const fields = Object.keys(SCHEMAS[role].shape).map((field) => [field, Reflect.get(value, field) ?? null] as const);
  return Object.fromEntries(fields.filter(([, given]) => given !== null)) as T;
}

/** Fields that people give a system, and where they belong. */
const MISPLACED = new Map([
  ['invariants', 'only a node made with defineNode has invariants'],
  ['hooks', 'kill, restart, pause, resume and cut are fields of the system itself'],
  ...['workload', 'model', 'expect'].map((name) => [name, `give it with --${name}, or in ordeal.yaml`] as const),
]);
const UNDONE_BY = { kill: 'restart', pause: 'resume' };

/** A file may have fields of its own, so these are only warnings. Workers leave them to their parent. */
export function warnOfIgnoredFields(role: ExportKind, name: string, value: object): void {
  if (!isMainThread || process.send !== undefined) return;
  for (const field of Object.keys(value)) {
    const advice = whyFieldIgnored(field, role, value);
    if (advice !== null) console.warn(`ordeal: ${name}: the field "${field}" is ignored; ${advice}`);
  }
}

function whyFieldIgnored(field: string, role: ExportKind, value: object): string | null {
  const known = Object.keys(SCHEMAS[role].shape);
  if (known.includes(field)) {
    const undo = field === 'kill' || field === 'pause' ? UNDONE_BY[field] : field;
    return undo in value ? null : `it needs "${undo}" too`;
  }
  const misplacedAdvice = role === 'system' || role === 'node' ? MISPLACED.get(field) : undefined;
  const suggestion = findClosestName(
    field,
    known.filter((other) => !(other in value)),
  );
  return misplacedAdvice ?? (suggestion && `did you mean "${suggestion}"?`);
}

export function whyInvalidExport(role: ExportKind, value: unknown): string | null {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return `is not a ${role}`;
  if (role === 'node')
    for (const field of Object.keys(value)) {
      // A misspelt "invariants" would turn checks off.
      const suggestion = findClosestName(field, ['invariants']) ?? field;
      if (!(suggestion in value)) return `has the unknown field "${field}"; did you mean "${suggestion}"?`;
    }
  const fields = pickKnownFields(role, value);
  const [issue] = SCHEMAS[role].safeParse(fields).error?.issues ?? [];
  if (issue !== undefined) {
    const advice = issue.path[0] === 'operations' ? '; if "operations" is for your own code, rename it' : '';
    return `has no valid "${issue.path.join('.')}": ${issue.message}${advice}`;
  }
  return role === 'system' ? whyInvalidSystem(fields as System) : null;
}

function whyInvalidSystem(system: System): string | null {
  const hasStatus = [system, ...Object.values(system.roles ?? {})].some(({ status }) => status !== undefined);
  return system.raft && !hasStatus && typeof system.client === 'function' ? 'has "raft", but no "status"' : null;
}
