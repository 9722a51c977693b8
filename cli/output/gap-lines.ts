import { escapeToOneLine } from '../../runtime/escape-invisible.ts';

/** The line that names what a pass has not covered, if there is anything. The label is as wide as its neighbours. */
export const gapLines = (label: string, gaps: readonly string[]): string[] =>
  gaps.length === 0 ? [] : [`  ${label}${escapeToOneLine(gaps.join('; '))}`];
