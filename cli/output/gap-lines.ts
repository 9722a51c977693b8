/** Formats coverage gaps: what a passing trial did not test, such as a fault or an operation that never took effect. */

import { escapeToOneLine } from '../../runtime/escape-invisible.ts';

/** Returns one line, or none if there are no gaps. The caller pads `label` to align it with the lines around it. */
export const formatGapLines = (label: string, gaps: readonly string[]): string[] =>
  gaps.length === 0 ? [] : [`  ${label}${escapeToOneLine(gaps.join('; '))}`];
