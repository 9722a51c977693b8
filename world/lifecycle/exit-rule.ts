/**
 * The one rule for how a node's program may end by itself, on processes and in the simulator. Each exit needs an
 * excuse, and the excuse must cover the way in which the program ended.
 *
 * A node that is asked to close or to leave has time to do so in order. A node that loses its disk, its files or a
 * node that it depends on may stop at once, and sound stores do that with a panic or an abort. No program ends by a
 * segmentation fault on purpose.
 */

import { constants } from 'node:os';
import { endsWithUncaughtError } from '../../history/stack-trace.ts';
import type { ExitStatus } from '../processes/supervisor/node-process.ts';

/** 'abort' includes a panic and an uncaught error. 'segfault' includes a division by zero. */
export type ExitKind = 'orderly' | 'abort' | 'segfault';

const EXCUSED_EXITS = {
  closing: ['orderly'],
  removal: ['orderly'],
  damage: ['orderly', 'abort'],
  'disk-error': ['orderly', 'abort'],
  /** The node has served since. */
  'earlier-disk-error': ['orderly'],
  dependency: ['orderly', 'abort'],
  /** Ordeal's own disk has failed, which makes the trial broken. */
  'broken-mount': ['orderly', 'abort', 'segfault'],
} as const satisfies Record<string, readonly ExitKind[]>;

export type Excuse = keyof typeof EXCUSED_EXITS;

/** Compilers turn failed checks into SIGILL or SIGTRAP. SIGBUS is how a mapped file reports a disk error. */
const ABORT_SIGNALS: readonly unknown[] = ['SIGABRT', 'SIGILL', 'SIGTRAP', 'SIGBUS'];
const SEGFAULT_SIGNALS: readonly unknown[] = ['SIGSEGV', 'SIGFPE'];
/** Go and the JVM catch the signal, print this, and end in another way. */
const PRINTED_SEGFAULT = /^(?:\[signal |# +)?SIGSEGV(?:: segmentation violation| \(0xb\) at )/;
/** A shell exits with this plus the number of the signal that ended its command. */
const SHELL_SIGNAL_BASE = 128;

/** `output` is oldest first. */
export function classifyExit(exit: ExitStatus, output: readonly string[]): ExitKind {
  if (exit.code === 0) return 'orderly';
  const signal = signalOf(exit);
  if (SEGFAULT_SIGNALS.includes(signal) || output.some((line) => PRINTED_SEGFAULT.test(line))) return 'segfault';
  if (ABORT_SIGNALS.includes(signal)) return 'abort';
  // SIGTERM hides the exit code: a launcher dies of it before its server ends, and the JVM reports it in any case.
  const hasUncaughtError =
    signal === 'SIGTERM'
      ? endsWithUncaughtError(output)
      : exit.code !== null && endsWithUncaughtError(output, exit.code);
  return hasUncaughtError ? 'abort' : 'orderly';
}

/** The first of the excuses that covers this kind of exit. Without one, the exit is a crash. */
export function findExcuse(kind: ExitKind, excuses: readonly Excuse[]): Excuse | undefined {
  return excuses.find((excuse) => EXCUSED_EXITS[excuse].some((excused) => excused === kind));
}

/** The signal that ended the program, also if a shell reports it as an exit code. */
export function signalOf({ code, signal }: ExitStatus): string | undefined {
  return signal ?? Object.entries(constants.signals).find(([, number]) => SHELL_SIGNAL_BASE + number === code)?.[0];
}
