/** Puts the stacks of I/O events into words, for reports and for `ordeal logs`. */

import {
  isGoFrame,
  isOwnFrame,
  removeBrackets,
  removeSignature,
  selectOwnFrames,
} from '../../diagnosis/io/own-frames.ts';
import type { CallFrame, IoEvent, IoRecord } from '../../history/io-events.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { pluralize } from '../../runtime/text.ts';
import { sortByTime, type TrialLogEntry } from './entries.ts';

const PROBLEMS = {
  'no-gdb': 'Stacks need gdb: install it (apt-get install gdb), and run “ordeal repro” on this trial.',
  'gdb-failed': 'There are no stacks, because gdb or its replay failed. Try it by hand with “ordeal repro --debug”.',
  'other-trace': 'The stacks were dropped, because their replay did not have the recorded trace.',
  stopped: 'The replay for stacks was interrupted or ran out of time. To get them, run “ordeal repro” on this trial.',
};
const BUILD_ADVICE =
  'build it with -g (Cargo: debug = true) and do not strip it, or install its debug package; then run “ordeal repro” on this trial.';

/** Says what to do for stacks with lines. Null if there is nothing to do. */
export function describeMissingStacks({ events, nativeStacks }: IoRecord): string | null {
  if (nativeStacks === undefined) return null;
  if (nativeStacks.problem !== undefined) return PROBLEMS[nativeStacks.problem];
  // A panic has its line even without symbols.
  const signalled = nativeStacks.crashes.filter(({ signal }) => signal !== undefined);
  const stacks = [...new Set([...events, ...signalled].map(({ stack }) => stack))];
  const ownStacks = stacks.map((stack = []) => selectOwnFrames(stack)).filter(({ length }) => length > 0);
  const withoutLines = ownStacks.find((stack) => stack.every(({ line }) => line === 0));
  const binary = ownStacks.length === 0 ? nativeStacks.stripped[0] : withoutLines?.[0]?.file;
  if (binary === undefined) return null;
  const lack = nativeStacks.stripped.includes(binary) ? 'symbols. For stacks' : 'line tables. For lines';
  return `${escapeToOneLine(binary)} has no ${lack}, ${BUILD_ADVICE}`;
}

/** Such as "Wal::sync". A closure has the name of the function around it. */
export function shortenFunction(frame: CallFrame): string {
  if (isGoFrame(frame)) return frame.function.replace(/^(.*\/)?[^.]*\.(\(.*?\)\.)?/, '');
  // Rust writes a method as "<Type as Trait>::method".
  const parts = removeSignature(frame.function.replace(/^<(?:&|mut |dyn )*([\w:]+)/, '$1<'))
    .split('::')
    .filter((part) => !/^(?:\{.*|h[\da-f]{16}|)$/.test(part));
  const isMethod = /^[A-Z]/.test(parts.at(-2) ?? '');
  // With only line tables, Rust calls a closure just "{closure#0}".
  return parts.slice(isMethod ? -2 : -1).join('::') || removeBrackets(frame.function);
}

export const formatPlace = ({ file, line }: CallFrame): string => (line === 0 ? file : `${file}:${line}`);

/** A line for each frame. Those of a native runtime are many and have long names, so they are only counted. */
function formatStack(stack: readonly CallFrame[]): string[] {
  const isListed = (frame: CallFrame): boolean => isGoFrame(frame) || isOwnFrame(frame);
  let foldedCount = 0;
  return stack.flatMap((frame, index) => {
    foldedCount = isListed(frame) ? 0 : foldedCount + 1;
    if (foldedCount === 0) return `${frame.function || '?'}  ${formatPlace(frame)}`;
    const next = stack[index + 1];
    return next === undefined || isListed(next) ? `(${pluralize(foldedCount, 'frame')} of the runtime)` : [];
  });
}

export function formatStacks({ stack = [], wakerStack = [] }: Pick<IoEvent, 'stack' | 'wakerStack'>): string[] {
  if (!wakerStack.some(isOwnFrame)) return formatStack(stack);
  return [...formatStack(stack), 'woken by another thread in:', ...formatStack(wakerStack).map((line) => `  ${line}`)];
}

export function toCrashEntries({ nativeStacks }: IoRecord): TrialLogEntry[] {
  return sortByTime(nativeStacks?.crashes ?? []).map(({ at, node, signal, exitCode, stack }) => {
    const end = signal === undefined ? `exits with code ${exitCode}` : `dies of ${signal}`;
    const lines = [`a process ${end}`, ...formatStack(stack).map((line) => `    ${line}`)];
    return { at, kind: 'node', node, text: lines.map((line) => escapeToOneLine(line)).join('\n') };
  });
}
