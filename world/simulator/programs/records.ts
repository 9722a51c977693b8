/**
 * Serializes records: the binary messages between the simulator's models of network and disk and the tracer, which
 * intercepts a server's system calls (tracer/records.c). They travel with the request and the reply of each step.
 */

import { decodeEnum, SUBJECTS } from '../protocol/enums.ts';
import { RECORD } from '../protocol/structs.ts';

export interface StepRecord {
  readonly subject: (typeof SUBJECTS)[number];
  /** Each subject has its own kinds, which say what the values and the data mean. */
  readonly kind: number;
  /** Up to four whole numbers. */
  readonly values: readonly number[];
  readonly data?: Uint8Array;
}

/** A record that comes from the tracer. */
export interface EmittedRecord extends StepRecord {
  /** When the program emitted it, in virtual time. A running program is a little ahead of the simulator's clock. */
  readonly atNs: number;
  readonly values: readonly [number, number, number, number];
  readonly data: Buffer;
}

const VALUE_COUNT = 4;
const offsetOfValue = (index: number): number => RECORD.offsets.values + Float64Array.BYTES_PER_ELEMENT * index;

export const lengthOfRecords = (records: readonly StepRecord[]): number =>
  records.reduce((sum, { data }) => sum + RECORD.bytes + (data?.length ?? 0), 0);

export function writeRecords(records: readonly StepRecord[], bytes: Buffer, offset: number): void {
  let start = offset;
  for (const { subject, kind, values, data } of records) {
    bytes.writeUInt16LE(SUBJECTS.indexOf(subject), start + RECORD.offsets.subject);
    bytes.writeUInt16LE(kind, start + RECORD.offsets.kind);
    bytes.writeUInt32LE(data?.length ?? 0, start + RECORD.offsets.length);
    for (let index = 0; index < VALUE_COUNT; index++)
      bytes.writeDoubleLE(values[index] ?? 0, start + offsetOfValue(index));
    if (data !== undefined) bytes.set(data, start + RECORD.bytes);
    start += RECORD.bytes + (data?.length ?? 0);
  }
}

/** The records' data are views of `bytes`. */
export function readRecords(bytes: Buffer): EmittedRecord[] {
  const records: EmittedRecord[] = [];
  for (let start = 0; start < bytes.length;) {
    const readValue = (index: number): number => bytes.readDoubleLE(start + offsetOfValue(index));
    const end = start + RECORD.bytes + bytes.readUInt32LE(start + RECORD.offsets.length);
    records.push({
      subject: decodeEnum(SUBJECTS, bytes.readUInt16LE(start + RECORD.offsets.subject)),
      kind: bytes.readUInt16LE(start + RECORD.offsets.kind),
      atNs: bytes.readDoubleLE(start + RECORD.offsets.atNs),
      values: [readValue(0), readValue(1), readValue(2), readValue(3)],
      data: bytes.subarray(start + RECORD.bytes, end),
    });
    start = end;
  }
  return records;
}
