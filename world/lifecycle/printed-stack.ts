/** Identifies a crash by the stack that it printed: its class of error, and the first frames of the store's code. */

import path from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { type CrashFrame, hidesCause, listFrameParts, normalizeMessage } from '../../history/crashes/digest.ts';
import { normalizeFrame } from '../../history/crashes/text.ts';
import { type FinalTrace, parseFinalTrace } from '../../history/stack-trace.ts';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { isInside } from '../../runtime/slashes.ts';
import { findPanickedFunction } from './rust-source.ts';
import { readStatement } from './source-files.ts';

/** Turns a path as the program saw it into one of this machine. */
export type PathTranslator = (path: string) => string;

/** As in "SyntaxError", "Error: ENOENT", "OSError: [Errno 28]" and "panic: runtime error". */
const ERROR_CLASS = /^[\w$.]+(?: \[\w+\]|: (?:E[A-Z]+(?=:)|\[Errno \d+\]|runtime error))?/;
const RUBY_CLASS = /(?<=\()[A-Z][\w:]+(?=\)$)/;
/** Programs use these for errors of every kind. */
const GENERAL_CLASS =
  /^(?:panic|fatal|(?:java\.lang\.)?(?:Runtime|Assertion|IllegalState)?(?:Error|Exception)(?: \[ERR_ASSERTION\])?)$/;
/** The language's own errors. Their messages quote the data, so one bug has many. */
const BUILT_IN_CLASS =
  /^(?:(?:Syntax|Type|Range|Reference|URI|Value|Key|Index|Attribute|Name|EOF|Overflow)Error|struct\.error)|(?:Decode|Unpickling)Error$|\[E(?:RR_|rrno )|: E[A-Z]+$/;
const RAISING_STATEMENT = /\b(?:throw|raise|assert)|(?:Error|Exception)\(/;
/** Python has no frames for these since 3.12. */
const COMPREHENSION = /^<(?:list|dict|set)comp>$/;
/** Python prints a wrapped error above this line, and Node.js below the frames of the error that wraps it. */
const PYTHON_CAUSE = /^(?:The above exception was the direct cause|During handling of the above exception)/;
const NODE_CAUSE = /^ +\[cause\]: /;

/** `message` is the trace's whole error. It counts only where the frames cannot tell errors apart. */
export function listStackParts(
  trace: FinalTrace,
  message: string,
  output: readonly string[],
  toRealPath: PathTranslator,
): unknown[] | null {
  const frames = selectFrames(trace, output, toRealPath);
  const [innermost] = frames;
  if (innermost === undefined) return null;
  const errorClass = findErrorClass(message, innermost);
  const isAmbiguous =
    (GENERAL_CLASS.test(errorClass) && (hidesCause(frames) || innermost.readStatement() === undefined)) ||
    isFromLibrary(errorClass, innermost);
  const causeLines = selectCauseLines(trace, output);
  const cause = parseFinalTrace(causeLines);
  const causeParts = (cause && listStackParts(cause, cause.error, causeLines, toRealPath)) ?? [];
  return [isAmbiguous ? normalizeMessage(message) : errorClass, ...listFrameParts(frames), ...causeParts];
}

/** An embedded store reports all its failures at the one call that opens it, and often with one class of error. */
function isFromLibrary(errorClass: string, { file = '', readStatement }: CrashFrame): boolean {
  const statement = /\.(?:[cm]?[jt]s|py)$/.test(file) ? readStatement() : undefined;
  return statement !== undefined && !RAISING_STATEMENT.test(statement) && !BUILT_IN_CLASS.test(errorClass);
}

/** Output that ends with the trace of the wrapped error, if any. A store may wrap all its errors in one place. */
function selectCauseLines({ error, frames }: FinalTrace, output: readonly string[]): string[] {
  const lines = output.filter(Boolean);
  if (frames[0]?.file.endsWith('.py')) {
    const above = lines.findLastIndex((line) => line.startsWith('Traceback (')) - 1;
    return PYTHON_CAUSE.test(lines[above] ?? '') ? lines.slice(0, above) : [];
  }
  const start = lines.findLastIndex((line) => NODE_CAUSE.test(line));
  return start > lines.lastIndexOf(error) ? lines.slice(start).map((line) => line.replace(NODE_CAUSE, '')) : [];
}

function findErrorClass(message: string, { file = '' }: CrashFrame): string {
  if (file.endsWith('.rs')) return 'panic';
  return (file.endsWith('.rb') ? RUBY_CLASS : ERROR_CLASS).exec(message)?.[0] ?? 'Error';
}

function selectFrames({ frames }: FinalTrace, output: readonly string[], toRealPath: PathTranslator): CrashFrame[] {
  const ordealCode = path.join(ordealDirectory(), 'dist');
  // Rust prints more than the place of the panic only if RUST_BACKTRACE is set.
  const printedAnywhere = frames[0]?.file.endsWith('.rs')
    ? frames.slice(0, 1).filter((frame) => output.some((line) => line.includes(`panicked at ${frame.path}`)))
    : frames;
  return printedAnywhere.flatMap(({ file, line, name = findPanickedFunction(output, file) ?? '', ...frame }) => {
    const source = toRealPath(frame.path.replace(/^file:\/\/(?:\/(?=\w:))?([^?]*).*/, (_, url) => percentDecoded(url)));
    // The host of a node file differs between the worlds.
    if (isInside(ordealCode, source) || COMPREHENSION.test(name)) return [];
    return { name: shortenName(name, file), file, readStatement: () => readStatement(source, line) };
  });
}

/** Whether a method's name includes its class depends on the version of Node.js or Ruby. */
function shortenName(name: string, file: string): string {
  return normalizeFrame(name).replace(file.endsWith('.go') ? /^main\./ : /^.*[.#]|<anonymous>/g, '');
}
