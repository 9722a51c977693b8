/** Keeps a trial's data within the limits that its system states, and words the line that would state others. */

import type { Reason } from '../../history/reasons/reason.ts';
import { formatCount, joinWithAnd } from '../../runtime/text.ts';
import type { Limits } from '../../systems/define/limits.ts';
import { type SpecNames, systemOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { SHORTEST_KEY_BYTES, SHORTEST_VALUE_BYTES, type Shapes } from '../spec/shapes.ts';

/** The lengths that a key and its value have in the store. Without one, that part is sent as it is. */
export type Lengths = Omit<Limits, 'keyCount'>;

/** No built-in workload's own key is longer. */
export const PLAIN_KEY_BYTES_MAX = 10;
/** The part of a `keyCount` that bulk keys leave to the workload and its probes. */
const RESERVE = { share: 0.5, max: 500 };
/** The rotating keys and the write-once keys get this share of it each. A scan makes five keys of one. */
const RESERVE_SHARE_PER_KIND = 0.1;

const ADD_LIMITS = 'add this to the system: limits:';

export const limitsOf = (spec: SpecNames): Limits => systemOf(spec).guarantees?.limits ?? {};

const reserveOf = (keyCount: number): number => Math.min(RESERVE.max, Math.ceil(RESERVE.share * keyCount));

export const roomForBulkKeys = ({ keyCount }: Limits): number =>
  keyCount === undefined ? Infinity : keyCount - reserveOf(keyCount);

/** See `WorkloadParameters`. Without bulk keys, the workload has the whole store. */
export function keysMaxOf(spec: CompleteSpec): number | undefined {
  const { keyCount } = limitsOf(spec);
  return keyCount && Math.floor(RESERVE_SHARE_PER_KIND * (spec.shapes?.bulkKeys ? reserveOf(keyCount) : keyCount));
}

/** A length beyond a limit becomes the limit itself. */
export function fitShapes(wanted: Shapes, { keyBytes = Infinity, valueBytes = Infinity, keyCount }: Limits): Shapes {
  const clamp = (lengths: readonly number[] = [], min: number, max: number): number[] =>
    max < min ? [] : [...new Set(lengths.map((bytes) => Math.min(bytes, max)))];
  const bulkKeys = Math.min(wanted.bulkKeys ?? 0, roomForBulkKeys({ keyCount }));
  const fitted = {
    keyPrefixBytes: Math.min(wanted.keyPrefixBytes ?? 0, keyBytes - PLAIN_KEY_BYTES_MAX),
    valueBytes: clamp(wanted.valueBytes, SHORTEST_VALUE_BYTES, valueBytes),
    bulkKeys,
    bulkKeyBytes: bulkKeys > 0 ? clamp(wanted.bulkKeyBytes, SHORTEST_KEY_BYTES, keyBytes) : [],
  };
  return Object.fromEntries(
    Object.entries(fitted).filter(([, part]) => (Array.isArray(part) ? part.length : part) > 0),
  );
}

/** "a key of 300 bytes and a value that was a text of 24 bytes". Empty for plain data. */
export const describeLengths = ({ keyBytes, valueBytes }: Lengths): string[] => [
  ...(keyBytes ? [`a key of ${formatCount(keyBytes)} bytes`] : []),
  ...(valueBytes ? [`a text of ${formatCount(valueBytes)} bytes as its value`] : []),
];

/** Says what a failed call was sent with. The line, valid in JavaScript and in YAML, keeps the stated limits. */
export function suggestLimits(spec: SpecNames, sent: readonly string[], found: Limits): string {
  const fields = Object.entries({ ...limitsOf(spec), ...found }).map(([name, limit]) => `${name}: ${limit}`);
  return `it was sent with ${joinWithAnd(sent)}. If the store is not meant for that, ${ADD_LIMITS} { ${fields.join(', ')} }`;
}

export const hasUnstatedLimit = ({ text }: Reason): boolean => text.includes(ADD_LIMITS);
