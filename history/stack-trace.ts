/** Finds the error and the frames of the user's own code in the stack traces of a program's output. */

interface Language {
  /** The line with which a trace begins. */
  readonly begins: RegExp;
  /** A line that names a place, with the groups `file`, `line` and perhaps `name`. */
  readonly frame: RegExp;
  /** Frames of the runtime and of libraries. */
  readonly foreign: RegExp;
  /** The error, if it is not the first line. */
  readonly error?: (trace: readonly string[]) => string | undefined;
  /** A frame as a program prints it that has caught the error. The error is then the line above the frames. */
  readonly printedFrame?: RegExp;
  readonly isInnermostLast?: true;
}

const THROWN = /^(?:Uncaught |Caused by: |Exception in thread ".*?" )?[\w$.]*(?:Error|Exception)\b/;

const PYTHON: Language = {
  begins: /^Traceback \(most recent call last\):/,
  frame: /^ {2}File "(?<file>.+)", line (?<line>\d+)(?:, in (?<name>.+))?/,
  foreign: /\/lib(?:64)?\/(?:python|pypy)|\\Lib\\|-packages\/|"<frozen/,
  // Another thread may log in between.
  error: ([, ...rest]) => rest.find((line) => THROWN.test(line)) ?? rest.find((line) => /^\S/.test(line)),
  isInnermostLast: true,
};
const NODE: Language = {
  begins: THROWN,
  frame: /^ +at (?:async )?(?:(?<name>.+?) \()?(?<file>[^()]+):(?<line>\d+):\d+\)?(?: \{)?$/,
  foreign: /[ (]node:|[\\/]node_modules[\\/]/,
};
const JAVA: Language = {
  begins: THROWN,
  frame: /^\tat \S+\.(?<name>[^.(]+)\((?<file>[^:)]+):(?<line>\d+)\)/,
  foreign: /at (?:javax?|jdk|sun|kotlinx?|scala|clojure|com\.fasterxml|com\.google)\./,
};
const GO: Language = {
  begins: /^(?:panic|fatal error): | http: panic serving /,
  frame: /^\t(?<file>\S.*\.(?:go|s)):(?<line>\d+)/,
  // Unlike the paths of modules, those of the standard library have no dot in their first part.
  foreign: /\/pkg\/mod\/|\/vendor\/|\/(?:go|golang|go-?[\d.]+|libexec)\/src\/[^./]+\/|^\t(?:runtime|internal|sync)\//,
};
const RUBY: Language = {
  begins: /^\S.*:\d+:in [`'].*?': /,
  frame: /^(?:\tfrom )?(?<file>\S.*?):(?<line>\d+):in [`'](?<name>.*?)'/,
  foreign: /^[^']*(?:\/gems\/|\/lib\/ruby\/|\/usr\/(?:local\/)?bin\/|<internal:)/,
  printedFrame: /^\S.*:\d+:in [`'][^']*'$/,
  error: ([first]) => first?.replace(/^.*?:in [`'].*?': /, ''),
};
const RUST: Language = {
  begins: /^thread '.*panicked at \S+$/,
  frame: /(?:panicked|^ {8,}) ?at (?<file>\S+\.rs):(?<line>\d+):\d+:?$/,
  foreign: /\/rustc\/|\/\.cargo\/|\/rustlib\/|at library\//,
  error: (trace) => trace[1],
};
/** Rust comes before Node.js, whose frames look alike. */
const LANGUAGES = [PYTHON, RUST, NODE, JAVA, GO, RUBY];

const FRAMES_MAX = 3;
/** A trace that more lines follow is not why the program ended. */
const LINES_AFTER_MAX = 10;
/** What the runtimes print after a trace. */
const TRAILER = /^(?:\s|\}$|Node\.js v\d|exit status \d|note: )/;

/** Null unless the output ends with a trace. `output` is oldest first. */
export function crashSummary(output: readonly string[]): string | null {
  const lines = output.filter((line) => line.trim() !== '');
  const [language] = lines
    .slice(-LINES_AFTER_MAX)
    .reverse()
    .flatMap((line) => LANGUAGES.filter(({ frame }) => frame.test(line)));
  const start = language === undefined ? -1 : startOfLastTrace(language, lines);
  if (language === undefined || start < 0) return null;
  const trace = lines.slice(start);
  const places = ownPlaces(language, trace).slice(0, FRAMES_MAX);
  const where = places.length === 0 ? '' : `; at ${places.join(', called from ')}`;
  const error = language.error?.(trace) ?? trace[0];
  const last = trace.at(-1) as string;
  const isTold = last === error || TRAILER.test(last) || language.frame.test(last);
  return `it says: ${error}${where}${isTold ? '' : `; its last line: ${last}`}`;
}

function startOfLastTrace({ begins, frame, printedFrame }: Language, lines: readonly string[]): number {
  const lastFrame = lines.findLastIndex((line) => frame.test(line));
  if (printedFrame?.test(lines[lastFrame] as string))
    return lines.slice(0, lastFrame).findLastIndex((line) => !printedFrame.test(line));
  return lines.findLastIndex((line) => begins.test(line));
}

/** The frames of the user's own code, innermost first. */
function ownPlaces(language: Language, trace: readonly string[]): string[] {
  // Go goes on with the goroutines that did not fail.
  const others = trace.flatMap((line, at) => (/^goroutine \d/.test(line) ? at : []))[1];
  const places = trace.slice(0, others).flatMap((text) => {
    const { file, line, name } = language.frame.exec(text)?.groups ?? {};
    if (file === undefined || language.foreign.test(text)) return [];
    return `${file.split(/[\\/]/).at(-1)}:${line}${name === undefined ? '' : ` in ${name}`}`;
  });
  return [...new Set(language.isInnermostLast ? places.reverse() : places)];
}

export interface StackTrace {
  /** The positions of its first line, and of the line after its last. */
  readonly from: number;
  readonly to: number;
  readonly error: string;
  /** The innermost frame of the user's own code. */
  readonly place: string | undefined;
}

/** Source lines, the names of functions and other threads' output stand between frames. */
const LINES_BETWEEN_FRAMES_MAX = 5;

/** All traces in one program's output, including those that it outlived. */
export function stackTracesIn(output: readonly string[]): StackTrace[] {
  const traces: StackTrace[] = [];
  for (let at = 0; at < output.length; ) {
    let trace: StackTrace | null = null;
    for (const language of LANGUAGES) trace ??= traceAt(language, output, at);
    if (trace !== null) traces.push(trace);
    at = trace?.to ?? at + 1;
  }
  return traces;
}

function traceAt(language: Language, output: readonly string[], from: number): StackTrace | null {
  const first = output[from] as string;
  if (!language.begins.test(first)) return null;
  let lastFrame = -1;
  let end = from;
  for (; end < output.length && end <= Math.max(from, lastFrame) + LINES_BETWEEN_FRAMES_MAX + 1; end++) {
    const line = output[end] as string;
    // The last line of a trace in Python looks like the first of one in Node.js.
    const rivals = lastFrame < 0 ? LANGUAGES : [language];
    if (end > from && rivals.some(({ begins }) => begins.test(line))) break;
    if (language.frame.test(line)) lastFrame = end;
  }
  if (lastFrame < 0) return null;
  const lines = output.slice(from, end);
  const error = language.error?.(lines) ?? first;
  const to = Math.max(lastFrame, from + lines.indexOf(error)) + 1;
  return { from, to, error, place: ownPlaces(language, lines)[0] };
}
