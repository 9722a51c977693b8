/** Reads from a program's last output why it crashed, both to identify the crash and to quote it. */

import { stripVTControlCharacters } from 'node:util';
import { type CrashDigests, computeDigest, isFailureHelper, normalizeMessage } from '../../history/crashes/digest.ts';
import { maskValues } from '../../history/crashes/text.ts';
import type { Reason } from '../../history/reasons/reason.ts';
import { parseFinalTrace, summariseCrash } from '../../history/stack-trace.ts';
import { isErrorLine } from '../processes/supervisor/exit-output.ts';
import { listStackParts, type PathTranslator } from './printed-stack.ts';
import { findPanickedFunction } from './rust-source.ts';

interface CrashCause extends CrashDigests {
  readonly error: string;
  /** The innermost file and function of the store's own code, without a line. Empty if the output names none. */
  readonly frame: string;
  /** For a headline: the exception, the failed assertion or the error with which the program gave up. */
  readonly message?: string;
  /** For a headline: `frame` with its line. */
  readonly place?: string;
}

const LAST_LINES = 10;
/** What runtimes, shells and launchers print after any crash. */
const BOILERPLATE =
  /^(?:\s*$|\}$|Node\.js v\d|\(Use `node |exit status \d|note: |npm (?:ERR|error)|-----|\s+at |\s*\d+: 0x|\w{2,6} +0x\w+$)|\b(?:Aborted|Segmentation fault)(?:$| {2}| \(core dumped)/;
const ROUTINE_LINE = /\b(?:INFO|DEBUG|TRACE)\b|level"?[=:]"?(?:info|debug)/;
/** What follows "Usage:": blank and indented lines, headings, and a pointer to more help. */
const USAGE_LINE = /^(?:$|\s|[A-Za-z ]+:$)|--help\b/;
/** Errors that name their place in the same line: assertions of glibc, musl and macOS, and panics before Rust 1.73. */
const LOCATED_ERRORS = [
  /(?<file>[^\s/:]+):\d+: (?<name>.+): Assertion [`'](?<error>.*)' failed/,
  /Assertion failed: (?<error>.*) \((?:.*\/)?(?<file>[^/:]+): (?<name>.+): \d+\)$/,
  /Assertion failed: \((?<error>.*)\), function (?<name>.+), file (?:.*\/)?(?<file>.+), line \d+/,
  /panicked at '(?<error>.*)', (?:.*\/)?(?<file>.+\.rs):\d+/,
];
/** As in `assert(0)`, `assert(ok)` and `assert(rc == 0)`. */
const BARE_CONDITION = /^!?\w+(?: [!=<>]+ [\w-]+)?$/;

/** Redis and Valkey name the cause early in a report of hundreds of lines, which always ends alike. */
const BUG_REPORT = {
  start: /=== \w+ BUG REPORT START/,
  cause: /(?<===> )\S+ '.*' is not true|Guru Meditation: .*|crashed by signal: \d+/,
};

/** No program chooses to end by these, so its last output has nothing to do with the cause. */
const FAULT_SIGNAL = /SIG(?!ABRT)[A-Z]+|^exit code 13[25679]$/;
/** What libc calls the signals of faults. A store's handler or a shell prints that, and then ends in another way. */
const FAULT_NAME = /\b(?:Segmentation fault|Bus error|Illegal instruction|Floating point exception)\b/;
/** A last line with such a word says why the program gave up, even if it is not marked as an error. */
const COMPLAINT =
  /\b(?:fail|cannot|can't|could ?n[o']t|unable|invalid|illegal|corrupt|damaged|broken|torn|truncated|malformed|bad\b|wrong|missing|mismatch|unexpected|unknown|inconsisten|overflow|assert|abort|refus|denied|giv\w+ up|no (?:such|space)|not\b|out of|too |what\(\))/i;

/** Adds the `error`, the `frame` and a digest to a reason's data. `output` is oldest first. */
export function addCrashCause(
  reason: Reason,
  output: readonly string[],
  toRealPath: PathTranslator = (path) => path,
): Reason {
  const cause = findCrashCause(output, String(reason.data.name ?? ''), toRealPath);
  const fault = output.flatMap((line) => FAULT_NAME.exec(line) ?? []).at(-1);
  return { ...reason, data: { ...cause, ...(fault && { fault }), ...reason.data } };
}

/** `exit` is the exit code or signal, which counts only if the cause is not recognised. */
function findCrashCause(output: readonly string[], exit: string, toRealPath: PathTranslator): CrashCause {
  const cause = findPrintedCause(output, exit, toRealPath);
  const reported = findBugReportCause(output);
  const { error, frame } = cause;
  if (reported !== undefined && !reported.startsWith('crashed by signal'))
    return { error, frame, message: reported, stackDigest: computeDigest(normalizeMessage(reported)) };
  return FAULT_SIGNAL.test(exit) ? { error, frame, exitDigest: computeDigest(exit) } : cause;
}

function findPrintedCause(output: readonly string[], exit: string, toRealPath: PathTranslator): CrashCause {
  const lines = output.map((line) => stripVTControlCharacters(line).trimEnd());
  const formatFrame = (file?: string, name = findPanickedFunction(lines, file)): string => joinParts([file, name]);
  const parsed = parseFinalTrace(lines);
  // The id of a panic in Rust's older form comes from `LOCATED_ERRORS`.
  const trace = parsed?.isOlderPanic ? null : parsed;
  const last = (trace?.linesAfter ?? omitUsageText(lines)).filter(isMeaningful).slice(-LAST_LINES);
  const located = last.flatMap((line) => LOCATED_ERRORS.map((pattern) => pattern.exec(line))).findLast(Boolean)?.groups;
  if (located !== undefined) {
    const { error = '', file, name = findPanickedFunction(lines, file) } = located;
    // gcc names only the function, and clang its whole signature.
    const functionName = /(\w+)\(/.exec(name ?? '')?.[1] ?? name;
    const cause = { error, frame: formatFrame(file, name), message: error };
    const place = [maskValues(error), file, functionName];
    if (!isFailureHelper(functionName ?? '') || !BARE_CONDITION.test(error))
      return { ...cause, stackDigest: computeDigest(...place) };
    // Every failure may end in this assertion, so it does not stand for a stack.
    const complaint = last.filter((line) => !LOCATED_ERRORS.some((pattern) => pattern.test(line))).at(-1) ?? '';
    return isErrorLine(complaint) || COMPLAINT.test(complaint)
      ? { ...cause, messageDigest: computeDigest(...place, normalizeMessage(complaint)) }
      : { ...cause, exitDigest: computeDigest(...place) };
  }

  // On processes, the host of a node file repeats the message after the stack. The simulator's does not.
  if (trace !== null && last.at(-1)?.startsWith(`crashed: ${trace.error.replace(/^.*?: /, '')}`)) last.pop();
  // The program may have survived an error and ended for another reason, so its last word counts too.
  const notable = last.filter((line) => !ROUTINE_LINE.test(line));
  const errorLine = notable.findLast(isErrorLine);
  if (trace === null) {
    const error = joinParts([exit, errorLine, (errorLine === undefined ? last : notable).at(-1)]);
    const digest = computeDigest(exit, normalizeMessage(error));
    const saysWhy = errorLine !== undefined || COMPLAINT.test(last.at(-1) ?? '');
    const message = (errorLine ?? last.at(-1) ?? '').trim();
    return { error, frame: '', ...(saysWhy ? { message, messageDigest: digest } : { exitDigest: digest }) };
  }
  const [frame] = trace.frames;
  const error = trace.error.replace(/^(?:Uncaught |Caused by: |Exception in thread ".*?" )/, '');
  const continuation = error.endsWith(':')
    ? lines.slice(lines.lastIndexOf(trace.error) + 1).find(isMeaningful)
    : undefined;
  // Python's bare assertions differ only in their source.
  const assertion = error === 'AssertionError' ? lines.findLast((line) => /^ +assert\b/.test(line)) : undefined;
  const message = joinParts([error, continuation, assertion]);
  // A store may repeat the message as it gives up.
  const wording = error.replace(/^.*?: /, '');
  const lastWords = normalizeMessage(joinParts([errorLine, notable.at(-1)]).replaceAll(wording, ''));
  const stack = listStackParts(trace, message, lines, toRealPath);
  return {
    ...(stack === null
      ? { messageDigest: computeDigest(normalizeMessage(message), lastWords) }
      : { stackDigest: computeDigest(stack, lastWords) }),
    error: joinParts([error, continuation, assertion, errorLine, notable.at(-1)]),
    frame: formatFrame(frame?.file, frame?.name),
    message: [error, continuation?.trim()].filter(Boolean).join(' '),
    ...(frame && { place: frame.text }),
  };
}

/** Quotes the error of a stack trace, or one that other text buries. Null if the last lines serve as well. */
export function quoteCrashError(output: readonly string[]): string | null {
  const error = findBugReportCause(output) || findUncaughtValue(output) || findErrorBesideUsage(output);
  return summariseCrash(output) ?? (error ? `it says: ${error}` : null);
}

function findBugReportCause(output: readonly string[]): string | undefined {
  const start = output.findLastIndex((line) => BUG_REPORT.start.test(line));
  return start < 0 ? undefined : BUG_REPORT.cause.exec(output.slice(start).join('\n'))?.[0];
}

/** Node.js prints what was thrown between a marked source line and its version. Errors of addons have no stack. */
function findUncaughtValue(output: readonly string[]): string | undefined {
  const marker = output.findLastIndex((line) => /^\s*\^+\s*$/.test(line));
  if (marker < 0 || !output.findLast(Boolean)?.startsWith('Node.js v')) return undefined;
  const lines = output.slice(marker + 1).filter((line) => line === '}' || isMeaningful(line));
  return lines
    .slice(0, LAST_LINES)
    .map((line) => line.trim())
    .join(' ');
}

function findErrorBesideUsage(output: readonly string[]): string | undefined {
  const lines = omitUsageText(output).filter(isMeaningful).slice(-LAST_LINES);
  const last = output.filter(isMeaningful).slice(-LAST_LINES);
  const usageLineCount = last.filter((line) => !lines.includes(line)).length;
  const errorAt = lines.findLastIndex(isErrorLine);
  if (usageLineCount > 0 && errorAt >= 0) return lines.slice(errorAt).join(' | ');
  // A short usage text may itself be the complaint.
  return usageLineCount === LAST_LINES ? lines.at(-1) : undefined;
}

/** Some programs print their usage after any error, which would make all their crashes look alike. */
function omitUsageText(lines: readonly string[]): string[] {
  let isUsage = false;
  return lines.filter((line) => {
    isUsage = /^usage(?: of .+)?:/i.test(line) || (isUsage && USAGE_LINE.test(line));
    return !isUsage;
  });
}

const isMeaningful = (line: string): boolean => !BOILERPLATE.test(line);

const joinParts = (parts: readonly (string | undefined)[]): string => [...new Set(parts)].filter(Boolean).join(' | ');
