/**
 * Finds the reports of ThreadSanitizer, AddressSanitizer, UBSan and Go's race detector in the output of one run of a
 * program. It must get every line, also those that the log leaves out.
 *
 * A node may be killed in the middle of a report. So the observer is told at the first line, and again, with the same
 * `serial`, whenever a later line shows more of the place.
 */

import { stripVTControlCharacters } from 'node:util';
import { because } from '../../../history/reasons/reason.ts';
import type { Clock, NodeId, WorldObserver } from '../../world.ts';
import { describePlace, type Frame, parseNativeFrame, stripFolders } from './stack.ts';

/** The detail of a failure with the code "sanitizer-report". */
export type SanitizerDetail = { readonly serial: number; readonly at: number };

interface Heading {
  readonly tool: string;
  /** Such as "data race" or "heap-use-after-free". */
  readonly kind: string;
  /** Only UBSan's first line has these, and it is the whole report. */
  readonly place?: string;
  readonly message?: string;
}

interface OpenReport extends Heading {
  readonly detail: SanitizerDetail;
  /** The stacks of the faulty accesses: two for a race, and otherwise one. */
  readonly stacks: Frame[][];
  lineCount: number;
}

const REPORTS_MAX = 10_000;
const REPORT_LINES_MAX = 1000;

const POSSIBLE_HEADING = /Sanitizer: |DATA RACE|runtime error: /;
const TSAN_HEADING = /WARNING: (ThreadSanitizer): ([^(]+) (?:\(.*\) )?\(pid=\d+\)$/;
const ERROR_HEADING = /==ERROR: ((?:Address|Thread|UndefinedBehavior)Sanitizer): (?:attempting )?([\w-]+)/;
const UBSAN_HEADING = /(\S+:\d+|<unknown>): runtime error: (.*)/;
/**
 * Interpreters print runtime errors in the same form, so the file must be C or C++, or the message one of UBSan's own.
 * Generated code can name any file, such as its grammar.
 */
const C_SOURCE = /\.(?:[ch](?:c|h|pp|xx|\+\+)?|in[cl]|ipp|tcc|yy?|ll?|[yl]pp|rl):\d[\d:]*$|\/c\+\+\/|^<unknown>$/i;
const UBSAN_MESSAGE =
  /(?:represented in|out of bounds for|valid value for|-bit|(?:pointer|object|representable values) of) type '|misaligned address 0x|^shift exponent -\d|^left shift of negative value|declared to never be null/;
/** UBSan starts no new line, so the file's name may follow the program's own output, as in "loading 12...". */
const UNFINISHED_LINE = /^(?:.*(?:\.\.|[^\p{L}\w.+-]))?[.-]*(?=[\p{L}\w][\p{L}\w.+-]*\.[\w+]+:\d)/u;
/** The machine's limit is no mistake of the program. */
const OUT_OF_MEMORY = /Sanitizer: (?:allocator is )?out of memory/;
const RACING_ACCESS = /\b(?:read|write) (?:of size \d+ )?at 0x\w+ by /i;
/** The stacks that follow show where memory, a mutex or a thread came from. */
const END_OF_ACCESSES = /SUMMARY: \w+Sanitizer|={18}$| created (?:at|by .*):$| {2}Location is |As if synchronized/;

let nextSerial = 0;

export class SanitizerReader {
  readonly #node: NodeId;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #observer: Pick<WorldObserver, 'failure'>;
  #open: OpenReport | null = null;
  #reportCount = 0;
  /** Go prints a frame's function and its file on separate lines. */
  #goFunction = '';

  constructor(node: NodeId, clock: Pick<Clock, 'now'>, observer: Pick<WorldObserver, 'failure'>) {
    this.#node = node;
    this.#clock = clock;
    this.#observer = observer;
  }

  read(rawLine: string): void {
    if (this.#open === null && !POSSIBLE_HEADING.test(rawLine)) return;
    const line = stripVTControlCharacters(rawLine).trimEnd();
    const heading = parseHeading(line);
    if (heading !== null) this.#begin(heading);
    else if (this.#open !== null) this.#continue(this.#open, line);
  }

  #begin(heading: Heading): void {
    if (++this.#reportCount > REPORTS_MAX) return;
    const report = { ...heading, detail: { serial: nextSerial++, at: this.#clock.now() }, stacks: [], lineCount: 0 };
    if (heading.place === undefined) this.#open = report;
    this.#publish(report);
  }

  /** Ignores unknown lines, because other threads may go on logging. */
  #continue(report: OpenReport, line: string): void {
    const [, depth, nativeFrame] = / {4}#(\d+) (.*)/.exec(line) ?? [];
    const isRace = report.kind.startsWith('data race');
    const beginsStack = isRace ? RACING_ACCESS.test(line) : depth === '0';
    const hasAllStacks = report.stacks.length === (isRace ? 2 : 1);
    if (END_OF_ACCESSES.test(line) || (beginsStack && hasAllStacks) || ++report.lineCount > REPORT_LINES_MAX) {
      this.#open = null;
      return;
    }
    if (beginsStack) report.stacks.push([]);
    const frame = nativeFrame === undefined ? this.#readGoFrame(line) : parseNativeFrame(nativeFrame);
    if (frame === null) return;
    const nameBefore = nameOf(report);
    report.stacks.at(-1)?.push(frame);
    if (nameOf(report) !== nameBefore) this.#publish(report);
  }

  #readGoFrame(line: string): Frame | null {
    this.#goFunction = / {2}(\S.*)\(\)$/.exec(line)?.[1] ?? this.#goFunction;
    const source = / {6}(\S.*:\d+) \+0x\w+$/.exec(line)?.[1];
    return source === undefined ? null : { name: this.#goFunction, source, module: '' };
  }

  #publish(report: OpenReport): void {
    const { tool, kind, message = '', detail } = report;
    const fields = { node: this.#node, tool, kind, place: placeOf(report), name: nameOf(report), message };
    const reason = because('sanitizer-report', fields);
    this.#observer.failure(reason, detail);
  }
}

function parseHeading(line: string): Heading | null {
  if (line.endsWith('WARNING: DATA RACE')) return { tool: "Go's race detector", kind: 'data race' };
  const [, tool, kind = ''] = TSAN_HEADING.exec(line) ?? ERROR_HEADING.exec(line) ?? [];
  if (tool !== undefined) return OUT_OF_MEMORY.test(line) ? null : { tool, kind };
  const [, source, message = ''] = UBSAN_HEADING.exec(line) ?? [];
  if (source === undefined || !(C_SOURCE.test(source) || UBSAN_MESSAGE.test(message))) return null;
  return {
    tool: 'UBSan',
    kind: 'undefined behavior',
    place: stripFolders(source).replace(UNFINISHED_LINE, ''),
    message,
  };
}

const nameOf = (report: OpenReport): string => `${report.kind} at ${placeOf(report) || 'an unknown place'}`;

/** The places are sorted, because either access of a race may come first. */
function placeOf({ place, stacks }: OpenReport): string {
  const places = [...new Set(stacks.map(describePlace))].filter(Boolean).sort();
  return place ?? places.join(' and ');
}
