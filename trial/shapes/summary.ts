/** Tells a violation's reader what the history does not: how long the keys and values were, and how many. */

import type { Anomaly, SentShapes } from '../../checker/verdict.ts';
import { keysOf, listWrites } from '../../history/declarations/keys-and-values.ts';
import type { Operation } from '../../history/operation.ts';
import { formatCount } from '../../runtime/text.ts';
import { withoutUndefined } from '../../trial/project/project.ts';
import type { DriveResult } from '../phases/driver.ts';
import type { ShapeFindings } from './findings.ts';

const ANOMALIES_MAX = 20;
const OPERATIONS_MAX = 3;

/** A clause for each part of the planned shapes that the store did not get. */
export function describeUnsentShapes({ refusedLengths = {}, shaped }: DriveResult): string[] {
  const { written = 0, unwritten = 0 } = shaped?.bulk ?? {};
  const describe = (what: string, bytes: number | undefined): string[] =>
    bytes === undefined
      ? []
      : [`${bytes ? `${what} over ${formatCount(bytes)} bytes` : `long ${what}`} (the client said NotDone)`];
  return [
    ...describe('keys', refusedLengths.keyBytes),
    ...describe('values', refusedLengths.valueBytes),
    ...(unwritten > 0 ? [`more than ${formatCount(written)} bulk keys (the store took no more in time)`] : []),
  ];
}

export function summarizeShapes(
  anomalies: readonly Anomaly[],
  operations: readonly Operation[],
  { encoding, bulk }: ShapeFindings,
): SentShapes | undefined {
  const { keyPrefixBytes, valueBytes = [], bulkKeyBytes = [] } = encoding.shapes;
  const tried = [...encoding.pinned.values()];
  const keyLengths = [...bulkKeyBytes, ...tried.flatMap(({ keyBytes }) => keyBytes ?? [])];
  const valueLengths = [...valueBytes, ...tried.flatMap(({ valueBytes }) => valueBytes ?? [])];
  const findRange = (lengths: readonly number[]): [number, number] | undefined =>
    lengths.length === 0 ? undefined : [Math.min(...lengths), Math.max(...lengths)];
  const examples = anomalies.slice(0, ANOMALIES_MAX).flatMap(({ core, culprit, key: anomalyKey }) => {
    const involved = core.flatMap((index) => operations[index] ?? []);
    const [key = null] = anomalyKey === null ? involved.flatMap(keysOf) : [anomalyKey];
    const before = operations[culprit ?? core.at(-1) ?? -1]?.invokedAt ?? 0;
    // A value that nobody wrote has a core without writes. It is most likely a damaged form of the last one.
    const last = operations.findLast(
      (write) => write.outcome === 'ok' && write.invokedAt < before && listWrites(write).some(([to]) => to === key),
    );
    const inCore = involved.flatMap(listWrites);
    const writes = inCore.length === 0 && last !== undefined ? listWrites(last) : inCore;
    const values = writes.slice(-OPERATIONS_MAX).flatMap(([owner, value]) => {
      const bytes = typeof value === 'number' ? encoding.lengthsOf(owner, value).valueBytes : undefined;
      return bytes === undefined ? [] : [{ value: Number(value), bytes }];
    });
    return key === null
      ? []
      : [{ culprit, key, ...withoutUndefined({ keyBytes: encoding.lengthsOf(key).keyBytes }), values }];
  });
  const sent = withoutUndefined({
    keyPrefixBytes: keyPrefixBytes || undefined,
    keyBytes: findRange(keyLengths),
    valueBytes: findRange(valueLengths),
    bulk: bulk && { written: bulk.written, deleted: bulk.deleted },
  });
  return Object.keys(sent).length === 0 ? undefined : { ...sent, examples };
}
