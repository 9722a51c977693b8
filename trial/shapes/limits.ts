/** What a store takes, as its preflight has found, and the shapes that a trial gets within that. */

import { shortJson } from '../../checker/models/history-model.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { formatCount, truncate } from '../../runtime/text.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import type { Shapes } from '../spec/shapes.ts';
import { PLAIN_KEY_BYTES_MAX, shapesOf, withShapes } from './shapes.ts';

export interface Limit {
  /** The most that has worked. */
  taken: number;
  /** Why there was no more. */
  why?: string;
  /** The store has refused to write more. Otherwise Ordeal has not tried. */
  isRefused?: boolean;
}

export interface StoreLimits {
  readonly keyBytes: Limit;
  readonly valueBytes: Limit;
  readonly keys: Limit;
  /** The failure that kept the preflight from trying more. */
  readonly endedBy?: string;
}

export function ruleOutLengths({ keyBytes, valueBytes }: StoreLimits, why: string): void {
  for (const limit of [keyBytes, valueBytes]) Object.assign(limit, { taken: 0, why });
}

/** For a write that failed. A store may refuse with an error or by closing the connection, but not by silence. */
export const isRefusal = ({ isTimeout, isMistake, isTypeError }: ClientAnswer): boolean =>
  !isTimeout && !isMistake && !isTypeError;

export const describeAnswer = ({ outcome, result, error }: ClientAnswer): string =>
  escapeToOneLine(truncate(outcome === 'ok' ? `returned ${shortJson(result)}` : `failed with "${error}"`, 120));

const UNTRIED: Limit = { taken: 0 };
const NOTHING_TAKEN: StoreLimits = { keyBytes: UNTRIED, valueBytes: UNTRIED, keys: UNTRIED };

/** A store that the bulk keys had filled would refuse the workload's keys, and seem to be down. */
const HEADROOM = { keys: 500, factor: 3 };
/** A fitted spec must pass its own preflight again, although the store is then a little slower. */
const FITTED_SHARE = 0.8;

export const addHeadroom = (bulkKeys: number): number =>
  Math.min(bulkKeys + HEADROOM.keys, Math.max(HEADROOM.factor * bulkKeys, HEADROOM.keys / 2));

function fitBulkKeys(wanted: number, room: number): number {
  if (addHeadroom(wanted) <= room) return wanted;
  const usable = FITTED_SHARE * room;
  const fitting = Math.floor(Math.max(usable - HEADROOM.keys, usable / HEADROOM.factor));
  return addHeadroom(fitting) <= room ? Math.min(wanted, fitting) : 0;
}

export interface ShapeGaps {
  /** A clause for each thing that the store does not get. */
  readonly gaps: readonly string[];
  /** It has refused all of them. */
  readonly areRefused: boolean;
}

export function fitShapes(wanted: Shapes, limits: StoreLimits): ShapeGaps & { readonly shapes: Shapes } {
  const { keyPrefixBytes = 0, valueBytes = [], bulkKeys = 0, bulkKeyBytes = [] } = wanted;
  const shapes = {
    keyPrefixBytes: Math.min(keyPrefixBytes, Math.max(0, limits.keyBytes.taken - PLAIN_KEY_BYTES_MAX)),
    valueBytes: valueBytes.filter((bytes) => bytes <= limits.valueBytes.taken),
    bulkKeys: bulkKeys && fitBulkKeys(bulkKeys, limits.keys.taken),
    bulkKeyBytes: bulkKeyBytes.filter((bytes) => bytes <= limits.keyBytes.taken),
  };
  const { endedBy = 'the preflight did not get that far' } = limits;
  const describe = (gap: string, { why = endedBy, isRefused }: Limit) => ({ text: `${gap} (${why})`, isRefused });
  const longestKey = Math.max(...shapes.bulkKeyBytes, shapes.keyPrefixBytes && limits.keyBytes.taken);
  const longestValue = Math.max(0, ...shapes.valueBytes);
  const gaps = [
    (shapes.keyPrefixBytes < keyPrefixBytes || shapes.bulkKeyBytes.length < bulkKeyBytes.length) &&
      describe(longestKey ? `no keys over ${formatCount(longestKey)} bytes` : 'no long keys', limits.keyBytes),
    shapes.valueBytes.length < valueBytes.length &&
      describe(
        longestValue ? `no values over ${formatCount(longestValue)} bytes` : 'no large values',
        limits.valueBytes,
      ),
    shapes.bulkKeys < bulkKeys &&
      describe(`${shapes.bulkKeys ? `only ${formatCount(shapes.bulkKeys)}` : 'no'} bulk keys`, limits.keys),
  ].filter((gap) => gap !== false);
  return { shapes, gaps: gaps.map(({ text }) => text), areRefused: gaps.every(({ isRefused }) => isRefused) };
}

/** Returns the very same spec if the store takes all of it. */
export function fitSpec(spec: CompleteSpec, limits = NOTHING_TAKEN): ShapeGaps & { readonly spec: CompleteSpec } {
  const { shapes, gaps, areRefused } = fitShapes(shapesOf(spec) ?? {}, limits);
  return { spec: gaps.length === 0 ? spec : withShapes(spec, shapes), gaps, areRefused };
}
