/**
 * What the anomaly detectors in this folder share: their input, a partition of the history that the linearizability
 * search rejected, and their output, an anomaly classified as one of the kinds in kinds.ts.
 *
 * Three sets of operations occur:
 * - A core is a small subhistory that a search has shown not to be linearizable. Classifiers take it as input.
 * - A proof is a detector's own choice of operations that show the anomaly. If explain.ts accepts it, it is reported as
 *   the core.
 * - Premises are operations that the report's sentence must name, besides those that have a role in it.
 */

import type { Json, Operation } from '../../history/operation.ts';
import type { AnomalyFacts } from '../../history/schemas/anomaly-facts.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import { toCanonicalJson } from '../porcupine-ts/src/value.ts';
import { ANOMALY_KINDS, type AnomalyKindName, type RolesOf } from './kinds.ts';

/** One input type for all built-in models. Each operation has `f` and some of the other fields. */
export interface CallInput {
  readonly f: string;
  readonly key?: string | null;
  readonly value?: Value;
  readonly expected?: Value;
  readonly amount?: number;
  readonly owner?: string | number;
  readonly steps?: readonly CallInput[];
}

/**
 * An operation as the checker was given it. `id` is its index in the history. `call` and `return` are times; `return`
 * is null, and `output` undefined, if its outcome is unknown.
 */
export interface CheckedCall {
  readonly id: number;
  readonly process: number;
  readonly input: CallInput;
  readonly output: Value | undefined;
  readonly call: number;
  readonly return: number | null;
}

/** A part of a history that the checker rejected. */
export interface RejectedPartition {
  readonly initial: Json;
  readonly calls: readonly CheckedCall[];
  /** The same operations as recorded, including failed ones. */
  readonly recorded: readonly Operation[];
  /** A read that begins at this time or later is a final read. */
  readonly finalFrom: number;
  /** Whether the time for explaining is over. */
  readonly isOutOfTime: () => boolean;
  /** For transactions: the initial value of each key, where these differ. */
  readonly initialByKey?: ReadonlyMap<string, Value>;
}

export interface ClassifiedAnomaly {
  readonly kind: AnomalyKindName;
  /** The id of the operation that gave the impossible answer; -1 if the kind has no roles. */
  readonly answer: number;
  readonly facts: AnomalyFacts;
  /** A few operations that suffice to prove the anomaly, with their results reduced to the relevant part. */
  readonly proof?: readonly CheckedCall[];
}

/**
 * Builds an anomaly of the given kind. `roles` gives the id of each operation that the kind's sentence mentions, such
 * as `{ read: 7, overwrittenBy: 4 }`, and `facts` the sentence's other details.
 */
export function classifyAs<Name extends AnomalyKindName, Facts extends AnomalyFacts>(
  kind: Name,
  roles: { readonly [role in RolesOf<Name>]: number },
  facts?: Facts & { readonly [misspelt in Exclude<keyof Facts, keyof AnomalyFacts>]: never },
  proof?: readonly CheckedCall[],
): ClassifiedAnomaly {
  const [first] = ANOMALY_KINDS[kind].roles as readonly RolesOf<Name>[];
  const answer = first === undefined ? -1 : roles[first];
  return { kind, answer, facts: { ...roles, ...facts }, ...(proof === undefined ? {} : { proof }) };
}

/**
 * Adds premises: further operations that the report must name, because the anomaly depends on them. An example is an
 * earlier read that shows which of two values is the older. The writer of a value that was read need not be listed.
 */
export function withPremises(
  anomaly: ClassifiedAnomaly,
  operations: readonly { readonly id: number }[],
): ClassifiedAnomaly {
  const mentioned = ANOMALY_KINDS[anomaly.kind].roles.map((role) => anomaly.facts[role]);
  const premises = [...new Set(operations.map(({ id }) => id))].filter((id) => !mentioned.includes(id));
  return premises.length === 0 ? anomaly : { ...anomaly, facts: { ...anomaly.facts, premises } };
}

/** The operation's invocation time. */
export const startOf = ({ call: invokedAt }: CheckedCall): number => invokedAt;

/** The operation's return time; infinite if it never returned. */
export const endOf = (call: CheckedCall): number => call.return ?? Number.POSITIVE_INFINITY;

export const isBefore = (a: CheckedCall, b: CheckedCall): boolean => endOf(a) < startOf(b);

/** Converts a value to a Map key, so that equal values get the same key. */
export const toMapKey = (value: Value): Value =>
  typeof value === 'object' && value !== null ? `\0${toCanonicalJson(value)}` : value;

const VALUE_LENGTH_MAX = 48;

/** Formats a value for a sentence. */
export function formatBriefly(value: Value): string {
  const text = value === null ? 'nothing' : JSON.stringify(value);
  return text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX - 1)}…` : text;
}
