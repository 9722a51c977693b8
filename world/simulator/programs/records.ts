/** What a server does to its network and its disk, and what those do to it (supervisor/records.c). */

/** In the order of supervisor.h. */
const SUBJECTS = ['network', 'disk', 'machine', 'crash-point', 'observation'] as const;

export interface StepRecord {
  readonly subject: (typeof SUBJECTS)[number];
  /** Each subject has its own kinds, which say what the values and the data mean. */
  readonly kind: number;
  /** Up to four whole numbers. */
  readonly values: readonly number[];
  readonly data?: Uint8Array;
}

export interface EmittedRecord extends StepRecord {
  /** On the program's steady clock. It lies within the step, and so a little after the simulator's time. */
  readonly atNs: number;
  readonly values: readonly [number, number, number, number];
  readonly data: Buffer;
}

const VALUES = 4;
const VALUES_OFFSET = 16;
const HEAD_BYTES = VALUES_OFFSET + 8 * VALUES;

export const lengthOfRecords = (records: readonly StepRecord[]): number =>
  records.reduce((sum, { data }) => sum + HEAD_BYTES + (data?.length ?? 0), 0);

export function writeRecords(records: readonly StepRecord[], bytes: Buffer, offset: number): void {
  let at = offset;
  for (const { subject, kind, values, data } of records) {
    bytes.writeUInt16LE(SUBJECTS.indexOf(subject), at);
    bytes.writeUInt16LE(kind, at + 2);
    bytes.writeUInt32LE(data?.length ?? 0, at + 4);
    for (let which = 0; which < VALUES; which++)
      bytes.writeDoubleLE(values[which] ?? 0, at + VALUES_OFFSET + 8 * which);
    if (data !== undefined) bytes.set(data, at + HEAD_BYTES);
    at += HEAD_BYTES + (data?.length ?? 0);
  }
}

/** The records' data are views of `bytes`. */
export function readRecords(bytes: Buffer): EmittedRecord[] {
  const records: EmittedRecord[] = [];
  for (let at = 0; at < bytes.length; ) {
    const value = (which: number): number => bytes.readDoubleLE(at + VALUES_OFFSET + 8 * which);
    const end = at + HEAD_BYTES + bytes.readUInt32LE(at + 4);
    records.push({
      subject: SUBJECTS[bytes.readUInt16LE(at)] as StepRecord['subject'],
      kind: bytes.readUInt16LE(at + 2),
      atNs: bytes.readDoubleLE(at + 8),
      values: [value(0), value(1), value(2), value(3)],
      data: bytes.subarray(at + HEAD_BYTES, end),
    });
    at = end;
  }
  return records;
}
