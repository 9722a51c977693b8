/**
 * Detects text that resembles a history even if its events can't be parsed, so that an unchecked history in a folder
 * does not look like a pass. Text qualifies if it has markers unique to histories, or if it shows clients both reading
 * and writing.
 */

const DEFINITE_MARKER =
  /:invoke\b|"invoke"|[\t;,]invoke[\t;,]|"invokedAt"|\binvoke\b.*\b(?:read|write|get|put|cas|add|append|enqueue|txn)\b/;
const VERDICT = /[":](?:valid|linearizable)\?*["\s]/;
const CLIENT_MENTION =
  /(?:client|worker|thread|process|proc|goroutine|session|user|actor)(?:[\W_]{0,3}id)?[\W_]{0,5}\w*\d/i;

/** Matches a function name in a call (`read(x)`, `calls read`) or in a field (`op=read`, `"type": "read"`). */
const buildCallPattern = (functions: string): RegExp =>
  new RegExp(
    `\\b(?:${functions})\\(|(?:=|["“”]\\s*:\\s*["“”]|\\b(?:op|operation|action|f|func|method|command):\\s*|\\b(?:invok|call|start|beg[ia]n|request|issu)\\w*\\W+)(?:${functions})\\b`,
    'i',
  );
const READ_FUNCTIONS = 'read|get|dequeue|pop|consume|receive|release|unlock';
const WRITE_FUNCTIONS = 'write|put|set|add|append|enqueue|push|insert|publish|send|acquire|lock';
const READS = buildCallPattern(READ_FUNCTIONS);
const WRITES = buildCallPattern(WRITE_FUNCTIONS);
const FUNCTION_CELLS = [READ_FUNCTIONS, WRITE_FUNCTIONS].map((functions) => new RegExp(`^(?:${functions})$`, 'i'));

/** A row of a table without a header: a function, and at least a start and an end. */
export const isOperationRow = (row: readonly string[]): boolean =>
  row.length > 4 &&
  row.slice(1).some((cell) => FUNCTION_CELLS.some((word) => word.test(cell))) &&
  row.filter((cell) => /^\d/.test(cell)).length > 1;

export class SignsOfHistory {
  #isCertain = false;
  #reads = false;
  #writes = false;

  /** Inspects a line that was not parsed as an event. */
  inspectLine(line: string): void {
    this.#isCertain ||= DEFINITE_MARKER.test(line);
    this.#inspectClientCalls(line);
  }

  /**
   * Inspects the start of a file, as text and as cells. The text of a checker's report is ignored, as it also mentions
   * operations.
   */
  inspectFileStart(text: string, rows: readonly (readonly string[])[]): void {
    if (!VERDICT.test(text)) this.#inspectClientCalls(text);
    this.#isCertain ||= FUNCTION_CELLS.every((word) =>
      rows.some((row) => row.length > 2 && row.some((cell) => word.test(cell))),
    );
    this.#isCertain ||= rows.some(isOperationRow);
  }

  #inspectClientCalls(text: string): void {
    if (this.found || !CLIENT_MENTION.test(text)) return;
    this.#reads ||= READS.test(text);
    this.#writes ||= WRITES.test(text);
  }

  get found(): boolean {
    return this.#isCertain || (this.#reads && this.#writes);
  }
}
