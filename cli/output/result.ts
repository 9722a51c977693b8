/**
 * The shape in which commands print a result: the verdict with one sentence, the three most important gaps, the
 * report, and the next command. Everything else is a detail, which only `--verbose` prints.
 */

import { type Gap, rankGaps } from '../../history/gaps/gap.ts';
import { describeGap } from '../../reports/gaps.ts';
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
  /** What was not tested. */
  readonly gaps?: readonly Gap[];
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

function listGapRows(gaps: readonly Gap[], verbose: boolean): Row[] {
  const { shown, rest } = rankGaps(gaps);
  const lines = [...shown, ...(verbose ? rest : [])].map(describeGap);
  if (!verbose && rest.length > 0) lines.push(`(${rest.length} more with --verbose)`);
  return lines.map((line, index) => [index === 0 ? 'gaps' : '', line]);
}

function listLines(result: Result, verbose: boolean): string[] {
  const { headline, script = [], failures = [], notes = [], gaps = [], details = [], report, next = [] } = result;
  const rows: Row[] = [
    ...notes,
    ...listGapRows(gaps, verbose),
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
