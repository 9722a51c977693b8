/** Converts the I/O events of simulated servers to the entries that `ordeal logs` prints. */

import {
  describeChannel,
  type FileCallEvent,
  type IoEvent,
  type StorageEvent,
  type TransferEvent,
  type WriteEvent,
} from '../../history/io-events.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { pluralize } from '../../runtime/text.ts';
import { formatTimeColumn, type TrialLogEntry } from './entries.ts';
import { escapeBytes } from './io-text.ts';
import { formatStacks } from './stack-text.ts';

export interface IoEntryOptions {
  readonly showsStacks: boolean;
  /** Of a long payload, the part around the first of these that it contains is shown. */
  readonly soughtBytes: readonly string[];
}

const SHOWN_BYTES_MAX = 512;

export function toIoEntry(event: IoEvent, { showsStacks, soughtBytes }: IoEntryOptions): TrialLogEntry {
  const { number, at, kind, node } = event;
  const lines = [
    describeIoEvent(event) + ('bytes' in event ? `: ${excerptPayload(event, soughtBytes)}` : ''),
    ...(showsStacks ? formatStacks(event).map((line) => `    ${line}`) : []),
  ];
  return { at, kind, node, text: lines.map((line) => `#${number} ${escapeToOneLine(line)}`).join('\n'), event };
}

const formatSeconds = (at: number): string => formatTimeColumn(at).trim();

function describeIoEvent(event: IoEvent): string {
  switch (event.kind) {
    case 'send':
    case 'receive': {
      const direction = event.kind === 'send' ? 'to' : 'from';
      return `${direction} ${event.peer}, ${describeChannel(event)}, ${pluralize(event.length, 'byte')}`;
    }
    case 'write':
      return `${event.file} at ${event.offset}, ${pluralize(event.length, 'byte')}${describeEnd(event)}${describeLoss(event)}`;
    case 'sync':
      return `${event.file === '*' ? 'all files' : event.file}${describeEnd(event)}`;
    case 'kill':
      return event.isPowerCut ? 'by a power cut' : 'by SIGKILL';
    default:
      return describeFileCall(event);
  }
}

function describeFileCall(event: FileCallEvent): string {
  const { file, to, size, newSize, lost } = event;
  return [
    file,
    size === undefined ? '' : ` (${pluralize(size, 'byte')})`,
    to === undefined ? '' : ` to ${to}`,
    newSize === undefined ? '' : ` to ${pluralize(newSize, 'byte')}`,
    describeEnd(event),
    lost === undefined ? '' : `, undone by the power cut at ${formatSeconds(lost.at)}`,
  ].join('');
}

/** Says nothing of a call that succeeded at once. */
function describeEnd({ number, at, end }: StorageEvent): string {
  if (end === null) return ', never ended';
  const when = `at ${formatSeconds(end.at)}${end.after === number ? '' : ` after #${end.after}`}`;
  if (end.error !== undefined) return `, failed with ${end.error} ${when}`;
  return end.at === at ? '' : `, ended ${when}`;
}

function describeLoss({ lost, length }: WriteEvent): string {
  if (lost === undefined) return '';
  const isWhole = lost.ranges.reduce((sum, [start, end]) => sum + end - start, 0) === length;
  const ranges = lost.ranges.map(([start, end]) => `${start} to ${end - 1}`);
  const listed = ranges.length > 3 ? [...ranges.slice(0, 2), `${ranges.length - 2} more ranges`] : ranges;
  const part = isWhole ? '' : `bytes ${listed.join(' and ')} `;
  return `, ${part}lost in the power cut at ${formatSeconds(lost.at)}`;
}

function excerptPayload({ bytes, length }: TransferEvent | WriteEvent, soughtBytes: readonly string[]): string {
  const found = soughtBytes.map((sought) => bytes.indexOf(sought)).find((position) => position >= 0) ?? 0;
  const start = Math.max(0, Math.min(found - SHOWN_BYTES_MAX / 2, bytes.length - SHOWN_BYTES_MAX));
  const shown = bytes.slice(start, start + SHOWN_BYTES_MAX);
  return `${start > 0 ? '…' : ''}${escapeBytes(shown)}${start + shown.length < length ? '…' : ''}`;
}
