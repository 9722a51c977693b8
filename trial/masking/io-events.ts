/**
 * Masks in I/O events the secrets that are masked in logs. Each byte becomes one "*", so that positions stay right. The
 * bytes of a connection or a file are searched as one text, because a secret may be split over several calls.
 */

import type { CallFrame, IoEvent, TransferEvent, WriteEvent } from '../../history/io-events.ts';
import { maskBytes, maskSecrets } from '../../runtime/secrets/mask.ts';
import type { RelativePaths } from '../relative-paths.ts';

/** The program may have been built by another user, or on another machine. */
const ANY_HOME = /^\/(?:root|(?:home|Users)\/[^/]+)\//;

export function maskIoEvents(events: readonly IoEvent[]): IoEvent[] {
  const maskedBytes = new Map<IoEvent, string>();
  const withBytes = events.filter((event) => 'bytes' in event);
  for (const stream of Map.groupBy(withBytes, nameStream).values()) {
    const masked = maskBytes(stream.map(({ bytes }) => bytes).join(''));
    let start = 0;
    for (const event of stream) {
      maskedBytes.set(event, masked.slice(start, start + event.bytes.length));
      start += event.bytes.length;
    }
  }
  return events.map((event) => ({
    ...event,
    ...('bytes' in event && { bytes: maskedBytes.get(event) ?? '' }),
    ...('file' in event && { file: maskSecrets(event.file) }),
    ...('to' in event && { to: maskSecrets(event.to) }),
  }));
}

/** Compilers note absolute paths, and Cargo and Go keep dependencies in the home folder. */
export const maskStack = (stack: readonly CallFrame[], paths: RelativePaths): CallFrame[] =>
  stack.map((frame) => {
    const file = paths.rewriteText(frame.file).replace(/^\.\//, '').replace(ANY_HOME, '~/');
    return { ...frame, file: maskSecrets(file) };
  });

const nameStream = (event: TransferEvent | WriteEvent): string =>
  `${event.node} ${event.kind} ${event.kind === 'write' ? event.file : event.connection}`;

/** Events that share a stack keep sharing it. A long trial has a hundred thousand events, but few distinct stacks. */
export function maskEventStacks(events: readonly IoEvent[], paths: RelativePaths): IoEvent[] {
  const masked = new Map<readonly CallFrame[], CallFrame[]>();
  return events.map((event) => {
    if (event.stack === undefined) return event;
    const stack = masked.get(event.stack) ?? maskStack(event.stack, paths);
    masked.set(event.stack, stack);
    return { ...event, stack };
  });
}
