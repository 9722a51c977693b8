/**
 * The shape in which commands print a result: the verdict with one sentence, one line on what was not tested, the
 * report, and the next command. Everything else is a detail, which only `--verbose` prints.
 */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';

/** A labelled line. It is left out if it has no text. */
export type Row = readonly [label: string, text: string | null | undefined | false];

export interface Result {
  /** The verdict and one sentence. */
  readonly headline: string;
  /** The steps that lead to a failure. */
  readonly script?: readonly string[] | undefined;
  /** The lines of a table that is itself the answer, as in a comparison. */
  readonly table?: readonly string[];
  /** The failures of a series, each in the same shape. */
  readonly failures?: readonly Result[];
  /** What the reader must know to trust the verdict, or to fix a test that proved nothing. */
  readonly notes?: readonly Row[];
  /** What was not tested, in short phrases. Whatever qualifies a pass belongs here, and never among the details. */
  readonly gaps?: readonly string[];
  readonly details?: readonly Row[];
  readonly report?: string | null | undefined;
  /** The commands to run next. */
  readonly next?: readonly Row[];
}

const LABEL_WIDTH = 7;

export const labelRows = (label: string, texts: readonly Row[1][]): Row[] => texts.map((text) => [label, text]);

export const formatScriptLines = (steps: readonly string[]): string[] => steps.map((step) => `  ${step}`);

export function formatResult(result: Result, { verbose = false }: { readonly verbose?: boolean }): string {
  return `${listLines(result, verbose).map(escapeToOneLine).join('\n')}\n`;
}

function listLines(result: Result, verbose: boolean): string[] {
  const { headline, script = [], failures = [], notes = [], gaps = [], details = [], report, next = [] } = result;
  const rows: Row[] = [
    ...notes,
    ['gaps', [...new Set(gaps)].join('; ')],
    ...(verbose ? details : []),
    ['report', report],
    ...next,
  ];
  const body = [
    ...formatScriptLines(script),
    ...failures.flatMap((failure) => listLines(failure, verbose)),
    ...new Set(rows.flatMap(([label, text]) => (text ? `${label.padEnd(LABEL_WIDTH)} ${text}` : []))),
  ];
  return [headline, ...(result.table ?? []), ...body.map((line) => `  ${line}`)];
}
