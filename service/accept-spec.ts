/**
 * Validates specs (the settings of a trial) that arrive in HTTP requests, which have stricter rules than specs on the
 * command line. They must finish in reasonable time, and must not refer to a path, a program or anything else outside
 * the trial.
 */

import { z } from 'zod';
import { InputError } from '../trial/input-error.ts';
import { keepsName, resolveLayers } from '../trial/project/layers.ts';
import { specFieldsOf } from '../trial/project/project.ts';
import { BUILT_IN_DEFINITIONS, systemOf } from '../trial/spec/definitions.ts';
import { listOptionChoices } from '../trial/spec/option-choices.ts';
import { type CompleteSpec, specSchema } from '../trial/spec/schema.ts';
import { describeUnknownFields, freshSeed, parseSpec } from '../trial/spec/spec.ts';
import { forcedWaitsMs } from '../trial/spec/time-limit.ts';
import type { SystemOffer } from './offers.ts';
import { Problem } from './problem.ts';

const LIMITS = {
  timeMs: 60 * 60_000,
  scheduleMs: 60 * 60_000,
  recoveryMs: 10 * 60_000,
  checkMs: 10 * 60_000,
  checkMemoryMb: 2000,
} as const;
const { seed, timeMs, recoveryMs } = specSchema.shape;
/**
 * A spec in a request. Every field is optional, including the seed; time limits are tighter than on the command line.
 */
export const requestedSpecSchema = z
  .strictObject(
    {
      ...specSchema.shape,
      seed: seed.optional(),
      timeMs: timeMs.unwrap().max(LIMITS.timeMs).default(timeMs.def.defaultValue),
      recoveryMs: recoveryMs.unwrap().max(LIMITS.recoveryMs).default(recoveryMs.def.defaultValue),
    },
    {
      error: (issue) =>
        issue.code === 'unrecognized_keys'
          ? describeUnknownFields(issue.keys.slice(0, 20), Object.keys(specSchema.shape))
          : undefined,
    },
  )
  .meta({ id: 'Spec' });

/** Excludes path separators. */
const PLAIN_TEXT = /^[\w .,:;+()→-]{0,200}$/;
/** These fields of a fault are only compared with what the nodes do: crash sites, and a type of message. */
const MATCHED_FIELDS = ['point', 'type'];

/** Validates a spec and fills in Ordeal's defaults. Throws Problem 400 with the name of the invalid field. */
export function acceptSpec(
  input: unknown,
  offers: readonly SystemOffer[] = [],
  definitions = BUILT_IN_DEFINITIONS,
): CompleteSpec {
  let spec: CompleteSpec;
  try {
    spec = parseSpec(
      typeof input === 'object' && input !== null && !Array.isArray(input)
        ? { seed: freshSeed(), definitions, ...input }
        : input,
    );
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw createSpecProblem(error.message);
  }
  const limitedFields = [
    { field: 'timeMs', value: spec.timeMs, max: LIMITS.timeMs },
    { field: 'recoveryMs', value: spec.recoveryMs, max: LIMITS.recoveryMs },
    { field: 'check.timeMs', value: spec.check.timeMs, max: LIMITS.checkMs },
    { field: 'check.memoryMb', value: spec.check.memoryMb, max: LIMITS.checkMemoryMb },
  ];
  for (const { field, value, max } of limitedFields)
    if (value > max) throw createSpecProblem(`${field}: the service allows at most ${max}, got ${value}`);
  const waitsMs = forcedWaitsMs(spec);
  if (waitsMs > LIMITS.scheduleMs)
    throw createSpecProblem(
      `schedule: the service lets its waits prolong a trial by at most ${LIMITS.scheduleMs} ms, got ${waitsMs}`,
    );
  // An option is trusted if it is not free text, has its default (`usual`) value, or has the configured value. Such
  // values do not come from the request, and so may be paths and addresses.
  const isTrustedOption = (name: string, value: unknown): boolean =>
    listOptionChoices(spec).some((option) => option.name === name && (!option.isText || option.usual === value)) ||
    offers.some(({ system, options }) => system === spec.system && options?.[name] === value);
  const untrustedOptions = Object.entries(spec.options ?? {}).filter(([name, value]) => !isTrustedOption(name, value));
  // Such a system connects to a running cluster whose address is one of its options.
  if (systemOf(spec).existingCluster === 'option' && untrustedOptions.length > 0)
    throw createSpecProblem('options.url: a request may not name the address of a cluster');
  // No other text is free. The system, the workload and the model are built in or were given to the service, a script
  // has only calls of its workload, and recorded variables are checked when they are applied.
  const unsafeField =
    findUnsafeText(Object.fromEntries(untrustedOptions), 'spec.options') ??
    findUnsafeText(spec.schedule, 'spec.schedule', MATCHED_FIELDS);
  if (unsafeField !== null) throw createSpecProblem(`${unsafeField}: a request may not name a path or a program`);
  return spec;
}

const optionalName = z.string().optional();
const targetSchema = z.object({
  system: optionalName,
  workload: optionalName,
  model: optionalName,
  expect: optionalName,
  options: specSchema.shape.options,
  network: specSchema.shape.network,
});

/**
 * Fills in the system, options, workload and model that a request omits from `offers`, the project's configured
 * systems. `kind` is 'record' for the spec of an earlier trial, which is complete already. The returned notes say which
 * configured settings the request overrode.
 */
export function resolveRequest(
  input: unknown,
  offers: readonly SystemOffer[],
  definitions = BUILT_IN_DEFINITIONS,
  kind?: 'record',
) {
  const requested = targetSchema.safeParse(input).data;
  const offer = offers.find((candidate) => keepsName('system', candidate, requested ?? {})) ?? offers[0];
  if (requested === undefined || offer === undefined) return { spec: input, notes: [] };
  const isConfiguredSystem = keepsName('system', offer, requested);
  const network = isConfiguredSystem ? offer.network : undefined;
  // Merge the two layers of settings; the request overrides the project. `set` holds the system's options, as in
  // `--set`.
  const { target, notes } = resolveLayers(
    { source: 'the project', target: { ...offer, set: offer.options, network, definitions } },
    {
      source: 'the request',
      target: { ...requested, set: requested.options },
      kind: kind ?? (isConfiguredSystem ? undefined : 'entry'),
    },
  );
  return { spec: { ...(input as object), ...specFieldsOf({ ...target, definitions: undefined }) }, notes };
}

/** Looks for a string that could refer to something outside the spec. Returns the path of its field, or null. */
function findUnsafeText(value: unknown, path: string, skipped: readonly string[] = []): string | null {
  if (typeof value === 'string') return PLAIN_TEXT.test(value) ? null : path;
  if (typeof value !== 'object' || value === null) return null;
  for (const [name, inner] of Object.entries(value)) {
    if (skipped.includes(name)) continue;
    if (!PLAIN_TEXT.test(name)) return path;
    const found = findUnsafeText(inner, `${path}.${name}`, skipped);
    if (found !== null) return found;
  }
  return null;
}

function createSpecProblem(detail: string): Problem {
  return new Problem(400, 'spec-refused', detail, { errors: [{ path: 'body.spec', message: detail.slice(0, 500) }] });
}
