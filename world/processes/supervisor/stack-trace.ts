/** Finds the error and the frames of the user's own code in the stack trace that ends a program's output. */

interface Language {
  /** The line with which a trace begins. */
  readonly begins: RegExp;
  /** A line that names a place, with the groups `file`, `line` and perhaps `name`. */
  readonly frame: RegExp;
  /** Frames of the runtime and of libraries. */
  readonly foreign: RegExp;
  /** The error, if it is not the first line. */
  readonly error?: (trace: readonly string[]) => string | undefined;
  readonly isInnermostLast?: true;
}

const THROWN = /^(?:Uncaught |Caused by: |Exception in thread ".*?" )?[\w$.]*(?:Error|Exception)\b/;

const PYTHON: Language = {
  begins: /^Traceback \(most recent call last\):/,
  frame: /^ {2}File "(?<file>.+)", line (?<line>\d+)(?:, in (?<name>.+))?/,
  foreign: /\/lib(?:64)?\/(?:python|pypy)|-packages\/|"<frozen/,
  error: (trace) => trace.slice(1).find((line) => /^\S/.test(line)),
  isInnermostLast: true,
};
const NODE: Language = {
  begins: THROWN,
  frame: /^ +at (?:async )?(?:(?<name>.+?) \()?(?<file>[^()]+):(?<line>\d+):\d+\)?(?: \{)?$/,
  foreign: /[ (]node:|\/node_modules\//,
};
const JAVA: Language = {
  begins: THROWN,
  frame: /^\tat \S+\.(?<name>[^.(]+)\((?<file>[^:)]+):(?<line>\d+)\)/,
  foreign: /at (?:javax?|jdk|sun|kotlinx?|scala|clojure|com\.fasterxml|com\.google)\./,
};
const GO: Language = {
  begins: /^(?:panic|fatal error): /,
  frame: /^\t(?<file>\S.*\.(?:go|s)):(?<line>\d+)/,
  // Unlike the paths of modules, those of the standard library have no dot in their first part.
  foreign: /\/pkg\/mod\/|\/vendor\/|\/(?:go|golang|go-?[\d.]+|libexec)\/src\/[^./]+\/|^\t(?:runtime|internal|sync)\//,
};
const RUBY: Language = {
  begins: /^\S.*:\d+:in [`'].*?': /,
  frame: /^(?:\tfrom )?(?<file>\S.*?):(?<line>\d+):in [`'](?<name>.*?)'/,
  foreign: /^[^']*(?:\/gems\/|\/lib\/ruby\/|<internal:)/,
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

/** Null unless the output ends with a trace that has frames of the user's own. `output` is oldest first. */
export function crashSummary(output: readonly string[]): string | null {
  const lines = output.filter((line) => line.trim() !== '');
  const [language] = lines
    .slice(-LINES_AFTER_MAX)
    .reverse()
    .flatMap((line) => LANGUAGES.filter(({ frame }) => frame.test(line)));
  const start = lines.findLastIndex((line) => language?.begins.test(line));
  if (language === undefined || start < 0) return null;
  const trace = lines.slice(start);
  // Go goes on with the goroutines that did not fail.
  const others = trace.flatMap((line, at) => (/^goroutine \d/.test(line) ? at : []))[1];
  const places = trace.slice(0, others).flatMap((text) => {
    const { file, line, name } = language.frame.exec(text)?.groups ?? {};
    if (file === undefined || language.foreign.test(text)) return [];
    return `${file.split('/').at(-1)}:${line}${name === undefined ? '' : ` in ${name}`}`;
  });
  if (places.length === 0) return null;
  const [innermost, ...callers] = [...new Set(language.isInnermostLast ? places.reverse() : places)].slice(
    0,
    FRAMES_MAX,
  );
  const error = language.error?.(trace) ?? trace[0];
  const last = trace.at(-1) as string;
  const isTold = last === error || TRAILER.test(last) || language.frame.test(last);
  return `it says: ${error}; at ${[innermost, ...callers].join(', called from ')}${isTold ? '' : `; its last line: ${last}`}`;
}
