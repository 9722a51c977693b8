/** Decodes what the tracer (tracer/io-events.c) reports about I/O events. `number` is that of the event. */

import { getSystemErrorName } from 'node:util';
import type { FileCallEvent } from '../../../../history/io-events.ts';
import { readWord, WORD_BYTES } from '../../../../runtime/elf.ts';
import type { EmittedRecord, StepRecord } from '../../programs/records.ts';
import { decodeEnum, IO_REPORTS } from '../../protocol/enums.ts';

export const START_RECORDING: StepRecord = { subject: 'io', kind: 0, values: [] };

export type IoReport = Readonly<
  /** A process has begun to run a Go program. */
  | { kind: 'executable'; process: number; path: string; entryAddress: number }
  /** It belongs to the next event. */
  | { kind: 'stack'; process: number; returnAddresses: number[] }
  /** How many bytes the program's step wrote to stdout and to stderr before the next event. */
  | { kind: 'output'; written: number[] }
  /** Outside Go: the executable that makes the next event, and where its thread was woken, or 0. */
  | { kind: 'caller'; executable: string; point: number }
  | { kind: 'library'; path: string }
  /** A process gets a signal such as SIGSEGV, and it has died of the latest. A failing exit counts as signal 0. */
  | { kind: 'signal'; process: number; executable: string; point: number }
  | { kind: 'crashed'; process: number; signal: number; exitCode: number }
  | { kind: 'send' | 'receive'; number: number; socket: number; length: number; bytes: string }
  /** A write begins, and it has reached the file. */
  | { kind: 'write' | 'written'; number: number; file: string; offset: number; length: number; bytes: string }
  | { kind: 'sync'; number: number; file: string; ofWrite?: number }
  | Pick<FileCallEvent, 'kind' | 'number' | 'file' | 'to' | 'size' | 'newSize'>
  /** A sync or a file call has ended, or a write has failed. */
  | { kind: 'ended'; number: number; error: string | null }
  | { kind: 'kill'; number: number }
>;

export function decodeIoReport(record: EmittedRecord): IoReport {
  const { values, data } = record;
  const kind = decodeEnum(IO_REPORTS, record.kind);
  const [number] = values;
  switch (kind) {
    case 'executable':
      return { kind, process: values[0], path: String(data), entryAddress: values[1] };
    case 'stack': {
      const words = Array.from({ length: data.length / WORD_BYTES }, (_, index) => readWord(data, index * WORD_BYTES));
      return { kind, process: values[0], returnAddresses: words };
    }
    case 'output':
      return { kind, written: [values[0], values[1]] };
    case 'caller':
    case 'signal':
      return { kind, process: values[0], executable: String(data), point: values[1] };
    case 'library':
      return { kind, path: String(data) };
    case 'crashed':
      return { kind, process: values[0], signal: values[1], exitCode: values[2] };
    case 'send':
    case 'receive':
      return { kind, number, socket: values[1], length: values[2], bytes: data.toString('latin1') };
    case 'write':
    case 'written': {
      const pathEnd = data.indexOf(0);
      const file = data.toString('utf8', 0, pathEnd);
      return { kind, number, file, offset: values[1], length: values[2], bytes: data.toString('latin1', pathEnd + 1) };
    }
    case 'sync':
      return { kind, number, file: String(data) || '.', ...(values[1] !== 0 && { ofWrite: values[1] }) };
    case 'ended':
      return { kind, number, error: values[1] === 0 ? null : getSystemErrorName(-values[1]) };
    case 'kill':
      return { kind, number };
    default: {
      const [file, to] = String(data).split('\0');
      return {
        kind,
        number,
        file: file || '.',
        ...((kind === 'rename' || kind === 'link') && { to: to || '.' }),
        ...(values[1] >= 0 && { size: values[1] }),
        ...(kind === 'truncate' && { newSize: values[2] }),
      };
    }
  }
}
