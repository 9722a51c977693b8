/** The input and output types of the anomaly detectors. */

import type { Json, Operation } from '../../history/operation.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import { canonical } from '../porcupine-ts/src/value.ts';
import type { Facts } from './kind.ts';
import { KINDS, type KindName, type RolesOf } from './kinds.ts';

/** One input type for all built-in models. Each operation has `f` and some of the other fields. */
export interface Input {
  readonly f: string;
  readonly key?: string | null;
  readonly value?: Value;
  readonly expected?: Value;
  readonly amount?: number;
  readonly owner?: string | number;
  readonly steps?: readonly Input[];
}

/**
 * An operation as the checker was given it: `id` is its index in the history, `return` is null if it never returned.
 */
export interface Call {
  readonly id: number;
  readonly process: number;
  readonly input: Input;
  readonly output: Value | undefined;
  readonly call: number;
  readonly return: number | null;
}

/** A part of a history that the checker rejected. */
export interface Part {
  readonly initial: Json;
  readonly calls: readonly Call[];
  /** The same operations as recorded, including failed ones. */
  readonly recorded: readonly Operation[];
  /** A read that begins at this time or later is a final read. */
  readonly finalFrom: number;
  /** Whether the time for explaining is over. */
  readonly isOver: () => boolean;
}

export interface Found {
  readonly kind: KindName;
  /** The operation that gave the impossible answer. */
  readonly answer: number;
  readonly facts: Facts;
  /** A few operations that suffice to prove the anomaly, with their results reduced to the relevant part. */
  readonly proof?: readonly Call[];
}

/** Builds an anomaly of the given kind from the operations that its sentence mentions. */
export function found<Name extends KindName>(
  kind: Name,
  roles: { readonly [role in RolesOf<Name>]: number },
  facts: Facts = {},
  proof?: readonly Call[],
): Found {
  const [first] = KINDS[kind].roles as readonly RolesOf<Name>[];
  const answer = first === undefined ? -1 : roles[first];
  return { kind, answer, facts: { ...roles, ...facts }, ...(proof === undefined ? {} : { proof }) };
}

/**
 * Adds the operations without which those of the sentence would be legal, so that the sentence names them too. The
 * write of a value that a named operation saw need not be among them.
 */
export function withPremises(anomaly: Found, operations: readonly { readonly id: number }[]): Found {
  const named = KINDS[anomaly.kind].roles.map((role) => anomaly.facts[role]);
  const premises = [...new Set(operations.map(({ id }) => id))].filter((id) => !named.includes(id));
  return premises.length === 0 ? anomaly : { ...anomaly, facts: { ...anomaly.facts, premises } };
}

export const premisesIn = ({ premises }: Facts): number[] => (Array.isArray(premises) ? premises.map(Number) : []);

/** The operation's return time; infinite if it never returned. */
export const endOf = (call: Call): number => call.return ?? Number.POSITIVE_INFINITY;

export const isBefore = (a: Call, b: Call): boolean => endOf(a) < b.call;

/** Converts a value to a Map key, so that equal values get the same key. */
export const identity = (value: Value): Value =>
  typeof value === 'object' && value !== null ? `\0${canonical(value)}` : value;

/** Formats a value for a sentence. */
export function shown(value: Value): string {
  const text = value === null ? 'nothing' : JSON.stringify(value);
  return text.length > 48 ? `${text.slice(0, 47)}…` : text;
}
