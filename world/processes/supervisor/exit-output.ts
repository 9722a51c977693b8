/** Chooses the lines of a program's output that explain why it ended or did not start. */

const QUOTED_LINES = 5;

export function describeExit({
  code,
  signal,
}: {
  readonly code: number | null;
  readonly signal: string | null;
}): string {
  return signal === null ? `exit code ${code}` : `signal ${signal}`;
}

export const findLastLine = (lines: readonly string[]): string | undefined =>
  lines.findLast((line) => line.trim() !== '')?.trim();

/**
 * Recognizes three forms: a word such as "error" or "panic", unless it is part of a flag or path ("--log-error",
 * "error.log"); an exception such as "TypeError:"; and a JSON severity such as "level":"error" or "s":"F".
 */
export function isErrorLine(line: string): boolean {
  return /(?<![-_/"])\b(?:error|fatal|ftl|panic|unrecogni[sz]ed|unknown (?:flag|option)|not defined)\b(?![-_.])|\w(?:Error|Exception):|"(?:s|level)":"(?:[EF]|error|fatal|panic)"/i.test(
    line,
  );
}

/**
 * Quotes the last lines. They are preceded by `error` if there is one, or else by `causeLine` if they do not include
 * it. Null if there is no output.
 */
export function quoteOutput(output: readonly string[], error?: string, causeLine?: string): string | null {
  if (output.length === 0) return null;
  const last = output.slice(-QUOTED_LINES);
  if (error !== undefined && error !== last[0]) return `it says: ${error}; its last lines: ${last.join(' | ')}`;
  return `its last lines: ${formatLastLines(output, causeLine)}`;
}

export function formatLastLines(output: readonly string[], causeLine?: string): string {
  const last = output.slice(-QUOTED_LINES);
  return (causeLine === undefined || last.includes(causeLine) ? last : [causeLine, '…', ...last]).join(' | ');
}

/**
 * Picks the output line that best explains an exit (`output` is oldest first). This is the last line, unless that is
 * part of a stack trace or the version that Node.js prints after an uncaught error; then it is the error message.
 * Stored failure ids hash this line, so improve a quote in `quoteCrashError` instead.
 */
export function findExitCauseLine(output: readonly string[]): string {
  const lines = output.map((line) => line.trimEnd()).filter((line) => line !== '');
  const last = lines.at(-1) ?? 'it said nothing';
  // In order: Node's version, a stack frame, a separator, the end of a printed error object, and a native frame.
  if (!/^Node\.js v\d|^\s+at |^-----|^}$|^\s*\d+: 0x/.test(last)) return last;
  return (
    lines.findLast((line) => /^(?:Uncaught )?(?:[\w$.]*(?:Error|Exception)\b[^:]*|FATAL ERROR): /.test(line)) ?? last
  );
}
