/**
 * Finds stack traces of several languages in a node's output, and extracts the error and the frames of the user's code,
 * so that a crash can be summarised in one line.
 */

interface TraceSyntax {
  /** The line with which a trace begins. */
  readonly begins: RegExp;
  /** A stack frame, with the groups `file`, `line` and perhaps `name`. */
  readonly frame: RegExp;
  /** Frames of the runtime and of libraries. */
  readonly foreign: RegExp;
  /** The error, if it is not the first line. */
  readonly error?: (trace: readonly string[]) => string | undefined;
  /** A frame in a trace that the program printed after catching the error. The error is the line above the frames. */
  readonly printedFrame?: RegExp;
  /** The function's name, if it stands in the line above its frame. */
  readonly nameAbove?: RegExp;
  readonly isInnermostLast?: true;
  /** What the runtime prints only for an error that nothing caught, and the code with which it then exits. */
  readonly uncaught: { readonly text: RegExp; readonly exitCodes: readonly number[] };
}

const EXCEPTION_LINE = /^(?:Uncaught |Caused by: |Exception in thread ".*?" )?[\w$.]*(?:Error|Exception)\b/;

const PYTHON: TraceSyntax = {
  begins: /^Traceback \(most recent call last\):/,
  frame: /^ {2}File "(?<file>.+)", line (?<line>\d+)(?:, in (?<name>.+))?/,
  foreign: /\/lib(?:64)?\/(?:python|pypy)|\\Lib\\|-packages\/|"<frozen/,
  // Another thread may log in between.
  error: ([, ...rest]) => rest.find((line) => EXCEPTION_LINE.test(line)) ?? rest.find((line) => /^\S/.test(line)),
  isInnermostLast: true,
  // The trace of a handled error begins at the function that caught it.
  uncaught: {
    text: /Traceback \(most recent call last\):\n[ |]+File .*, in (?:<module>|_run_module_as_main)$/m,
    exitCodes: [1],
  },
};
const NODE: TraceSyntax = {
  begins: EXCEPTION_LINE,
  frame: /^ +at (?:async )?(?:(?<name>.+?) \()?(?<file>[^()]+):(?<line>\d+):\d+\)?(?: \{)?$/,
  foreign: /[ (]node:|[\\/]node_modules[\\/]/,
  uncaught: { text: /^Node\.js v\d[\d.]*$/m, exitCodes: [1, 7] },
};
const JAVA: TraceSyntax = {
  begins: EXCEPTION_LINE,
  frame: /^\tat \S+\.(?<name>[^.(]+)\((?<file>[^:)]+):(?<line>\d+)\)/,
  foreign: /at (?:javax?|jdk|sun|kotlinx?|scala|clojure|com\.fasterxml|com\.google)\./,
  uncaught: { text: /^Exception in thread "/m, exitCodes: [1] },
};
const GO: TraceSyntax = {
  begins: /^(?:panic|fatal error|SIG[A-Z]+): |(?:^| )http: panic serving /,
  frame: /^\t(?<file>\S.*\.(?:go|s)):(?<line>\d+)/,
  nameAbove: /([^/\s]+)\([^()]*\)$/,
  // Unlike the paths of modules, those of the standard library have no dot in their first part.
  foreign: /\/pkg\/mod\/|\/vendor\/|\/(?:go|golang|go-?[\d.]+|libexec)\/src\/[^./]+\/|^\t(?:runtime|internal|sync)\//,
  uncaught: { text: /^(?:panic|fatal error|SIGABRT): /m, exitCodes: [2] },
};
const RUBY: TraceSyntax = {
  begins: /^\S.*:\d+:in [`'].*?': /,
  frame: /^(?:\tfrom )?(?<file>\S.*?):(?<line>\d+):in [`'](?<name>.*?)'/,
  foreign: /^[^']*(?:\/gems\/|\/lib\/ruby\/|\/usr\/(?:local\/)?bin\/|<internal:)/,
  printedFrame: /^\S.*:\d+:in [`'][^']*'$/,
  error: ([first]) => first?.replace(/^.*?:in [`'].*?': /, ''),
  uncaught: { text: /^\S.*:\d+:in [`'].*?': .* \([A-Z][\w:]*\)$/m, exitCodes: [1] },
};
/** Before Rust 1.73, a panic's message stands in quotes before its place. It may have several lines. */
const OLDER_PANIC = /^thread '.*?panicked at '(.*?)(?:', \S+\.rs:\d+:\d+)?$/;
const RUST: TraceSyntax = {
  begins: /^thread '.*panicked at (?:\S+$|')/,
  frame: /(?:panicked at|^ {8,}at|',) (?<file>\S+\.rs):(?<line>\d+):\d+:?$/,
  foreign: /\/rustc\/|\/\.cargo\/|\/rustlib\/|at library\//,
  error: ([first = '', second]) => OLDER_PANIC.exec(first)?.[1] ?? second,
  uncaught: { text: /^thread '.*panicked at /m, exitCodes: [101] },
};
/** Rust comes before Node.js, whose frames look alike. */
const LANGUAGES = [PYTHON, RUST, NODE, JAVA, GO, RUBY];

const FRAMES_MAX = 3;
/** If more lines than this follow a trace, it is not why the program ended. */
const LINES_AFTER_MAX = 10;
/** What the runtimes print after a trace. */
const TRAILER = /^(?:\s|\}$|Node\.js v\d|exit status \d|note: |stack backtrace:)/;

interface Frame {
  readonly path: string;
  readonly line: number;
  /** Without its folders. */
  readonly file: string;
  readonly name: string | undefined;
  /** As in "a.py:2 in parse". */
  readonly text: string;
}

export interface FinalTrace {
  readonly error: string;
  /** The frames of the user's own code, innermost first. */
  readonly frames: readonly Frame[];
  /** What the program itself printed after the trace. */
  readonly linesAfter: readonly string[];
  /** A panic as Rust printed it before 1.73. */
  readonly isOlderPanic: boolean;
}

/** Null unless the output ends with a trace. `output` is oldest first. */
export function parseFinalTrace(output: readonly string[]): FinalTrace | null {
  const lines = output.filter((line) => line.trim() !== '');
  const candidates = lines
    .slice(-LINES_AFTER_MAX)
    .reverse()
    .flatMap((line) => LANGUAGES.filter(({ frame }) => frame.test(line)));
  // A full backtrace of Rust ends with frames in C, which look like those of Node.js.
  const isRust = candidates.length > 0 && lines.includes('stack backtrace:');
  const language = isRust ? RUST : candidates[0];
  const start = language === undefined ? -1 : findLastTraceStart(language, lines);
  if (language === undefined || start < 0) return null;
  const trace = lines.slice(start);
  const error = language.error?.(trace) ?? (trace[0] as string);
  const end = trace.findLastIndex((line) => line === error || language.frame.test(line));
  const linesAfter = trace.slice(end + 1).filter((line) => !TRAILER.test(line));
  return {
    error,
    frames: findUserFrames(language, trace),
    linesAfter,
    isOlderPanic: OLDER_PANIC.test(trace[0] as string),
  };
}

/** Whether an error that nothing caught has ended the program. Leave out `exitCode` if it is not known. */
export function endsWithUncaughtError(output: readonly string[], exitCode?: number): boolean {
  // Not every such error comes with frames.
  const ending = (parseFinalTrace(output) === null ? output.slice(-LINES_AFTER_MAX) : output).join('\n');
  return LANGUAGES.some(
    ({ uncaught }) => (exitCode === undefined || uncaught.exitCodes.includes(exitCode)) && uncaught.text.test(ending),
  );
}

/** Null unless the output ends with a trace. */
export function summariseCrash(output: readonly string[]): string | null {
  const trace = parseFinalTrace(output);
  if (trace === null) return null;
  const locations = [...new Set(trace.frames.map(({ text }) => text))].slice(0, FRAMES_MAX);
  const where = locations.length === 0 ? '' : `; at ${locations.join(', called from ')}`;
  const last = trace.linesAfter.at(-1);
  return `it says: ${trace.error}${where}${last === undefined ? '' : `; its last line: ${last}`}`;
}

function findLastTraceStart({ begins, frame, printedFrame }: TraceSyntax, lines: readonly string[]): number {
  const lastFrame = lines.findLastIndex((line) => frame.test(line));
  if (printedFrame?.test(lines[lastFrame] as string))
    return lines.slice(0, lastFrame).findLastIndex((line) => !printedFrame.test(line));
  const start = lines.slice(0, lastFrame + 1).findLastIndex((line) => begins.test(line));
  if (start >= 0 || begins !== EXCEPTION_LINE) return start;
  // The class of an exception may have any name.
  return lines.slice(0, lastFrame).findLastIndex((line) => /^\S/.test(line));
}

/** The frames of the user's own code, innermost first. */
function findUserFrames(language: TraceSyntax, trace: readonly string[]): Frame[] {
  // After the failed goroutine, Go prints all the others.
  const secondGoroutine = trace.flatMap((line, at) => (/^goroutine \d/.test(line) ? at : []))[1];
  const frames = trace.slice(0, secondGoroutine).flatMap((text, at) => {
    const { file: path, line, name } = language.frame.exec(text)?.groups ?? {};
    if (path === undefined || language.foreign.test(text)) return [];
    const file = path.replace(/^.*[\\/]/, '');
    return {
      path,
      line: Number(line),
      file,
      name: name ?? language.nameAbove?.exec(trace[at - 1] ?? '')?.[1],
      text: `${file}:${line}${name === undefined ? '' : ` in ${name}`}`,
    };
  });
  return language.isInnermostLast ? frames.reverse() : frames;
}

export interface StackTrace {
  /** The positions of its first line, and of the line after its last. */
  readonly from: number;
  readonly to: number;
  readonly error: string;
  /** The innermost frame of the user's own code. */
  readonly place: string | undefined;
  /** It ended a thread or the program. Any other trace may be of an error that the program expects. */
  readonly isUncaught: boolean;
}

/** How Python's threads and Go's HTTP server announce an error that ended a thread, but not the program. */
const THREAD_DIED = /^Exception in thread |http: panic serving /m;

/** Source lines, the names of functions and other threads' output stand between frames. */
const LINES_BETWEEN_FRAMES_MAX = 5;

/** All traces in one program's output, including those of errors that it survived. */
export function findStackTraces(output: readonly string[]): StackTrace[] {
  const traces: StackTrace[] = [];
  for (let at = 0; at < output.length;) {
    let trace: StackTrace | null = null;
    for (const language of LANGUAGES) trace ??= parseTraceAt(language, output, at);
    if (trace !== null) traces.push(trace);
    at = trace?.to ?? at + 1;
  }
  return traces;
}

function parseTraceAt(language: TraceSyntax, output: readonly string[], from: number): StackTrace | null {
  const first = output[from] as string;
  if (!language.begins.test(first)) return null;
  let lastFrame = -1;
  let end = from;
  for (; end < output.length && end <= Math.max(from, lastFrame) + LINES_BETWEEN_FRAMES_MAX + 1; end++) {
    const line = output[end] as string;
    // The last line of a trace in Python looks like the first of one in Node.js.
    const candidates = lastFrame < 0 ? LANGUAGES : [language];
    if (end > from && candidates.some(({ begins }) => begins.test(line))) break;
    if (language.frame.test(line)) lastFrame = end;
  }
  // A panic may come without frames, as with GOTRACEBACK=none.
  if (lastFrame < 0 && !language.uncaught.text.test(first)) return null;
  const lines = output.slice(from, end);
  const error = language.error?.(lines) ?? first;
  const to = Math.max(from, lastFrame, from + lines.indexOf(error)) + 1;
  // Python announces a dead thread above its trace, and Node.js prints its version below.
  const heading = output.slice(language === PYTHON ? Math.max(0, from - 1) : from, from + 1).join('\n');
  const isUncaught = THREAD_DIED.test(heading) || language.uncaught.text.test(lines.join('\n'));
  return { from, to, error, place: findUserFrames(language, lines)[0]?.text, isUncaught };
}
