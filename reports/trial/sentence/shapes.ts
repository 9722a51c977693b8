/** Says how long the keys and values of a violation really were, since the history shows them short. */

import type { Anomaly, SentShapes, Verdict } from '../../../checker/verdict.ts';
import { formatCount, joinWithAnd, pluralize } from '../../../runtime/text.ts';

export const NO_SHAPES_ADVICE =
  'If it or its client is not meant for these, state what it takes under "limits" in its system.';

const formatRange = ([min, max]: readonly [number, number]): string =>
  min === max ? pluralize(max, 'byte') : `${formatCount(min)} to ${pluralize(max, 'byte')}`;

function describeBulk({ bulk, keyBytes }: SentShapes): string | undefined {
  if (bulk === undefined) return keyBytes && `keys of ${formatRange(keyBytes)}`;
  const deleted = bulk.deleted > 0 ? ` (${formatCount(bulk.deleted)} then deleted)` : '';
  return `${pluralize(bulk.written, 'bulk key')}${keyBytes ? ` of ${formatRange(keyBytes)}` : ''}${deleted}`;
}

export function describeShapes(verdict: Verdict, anomaly: Anomaly | undefined = verdict.anomalies[0]): string[] {
  const shapes = verdict.shapes;
  if (shapes === undefined) return [];
  const { keyPrefixBytes, valueBytes } = shapes;
  const sent = [
    valueBytes && `each value padded to a text of ${formatRange(valueBytes)}`,
    keyPrefixBytes && `the workload's keys with a shared prefix of ${pluralize(keyPrefixBytes, 'byte')}`,
    describeBulk(shapes),
  ].filter((part) => typeof part === 'string');
  return [...describeExample(shapes, anomaly), `The store got ${joinWithAnd(sent)}.`, NO_SHAPES_ADVICE];
}

function describeExample({ examples, valueBytes }: SentShapes, anomaly: Anomaly | undefined): string[] {
  const example = examples.find(({ culprit }) => culprit === anomaly?.culprit);
  if (example === undefined) return [];
  const { key, keyBytes, values } = example;
  const prefix = keyBytes && `${formatCount(keyBytes - key.length)} times "x", then "${key}"`;
  const parts = [
    ...(keyBytes === undefined ? [] : [`the key ${key} had ${pluralize(keyBytes, 'byte')} (${prefix})`]),
    ...(valueBytes?.[0] === valueBytes?.[1] ? [] : values).map(
      ({ value, bytes }) => `the value ${value} had ${pluralize(bytes, 'byte')}`,
    ),
  ];
  return parts.length === 0 ? [] : [`As sent, ${joinWithAnd(parts)}.`];
}

/** What a reader must do besides the steps of a script. */
export function listShapeSteps(verdict: Verdict): string[] {
  const shapes = verdict.shapes;
  if (shapes === undefined) return [];
  const { keyPrefixBytes, valueBytes, bulk } = shapes;
  return [
    bulk && `write ${describeBulk(shapes)}`,
    keyPrefixBytes && `put ${formatCount(keyPrefixBytes)} times "x" before each key below`,
    valueBytes && `pad each value below to a text of ${formatRange(valueBytes)}`,
  ].filter((step) => typeof step === 'string');
}
