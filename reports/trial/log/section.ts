/** The report's section on the log: its exceptions, a place for the script's search, and what the page lacks. */

import { html, type Markup } from '../../escape.ts';
import { toLineEntry } from '../../log/entries.ts';
import { describeSilentNodes } from '../../log/silent-nodes.ts';
import { command, folded, paragraph, section } from '../../parts.ts';
import { count, plural } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';
import { exceptionSentence, exceptionsIn } from './exceptions.ts';
import { entryBlock } from './quote.ts';

const EXCEPTIONS_MAX = 5;
const TRACE_LINES_MAX = 40;

/** `kept` is the number of lines that the page's script has. */
export function logSection(data: TrialData, kept: number): Markup | null {
  const { logs, nodeEvents, logCommand } = data;
  const hint = paragraph(describeSilentNodes(nodeEvents, new Set(logs.map(({ node }) => node))), 'note');
  if (logs.length === 0) return section('Log', hint, 'log');
  const exceptions = exceptionsIn(data);
  const others = exceptions.length - EXCEPTIONS_MAX;
  const body = [
    hint,
    exceptions
      .slice(0, EXCEPTIONS_MAX)
      .map((one) => folded(exceptionSentence(one), entryBlock(one.lines.slice(0, TRACE_LINES_MAX).map(toLineEntry)))),
    others > 0 ? paragraph(`The log has ${plural(others, 'other exception')}.`, 'note') : null,
    kept === 0 ? null : html`<div id="log-root" class="js-only"></div>`,
    kept === 0 || kept === logs.length ? null : paragraph(leftOut(data, kept), 'note'),
    logCommand === undefined
      ? null
      : [paragraph('To print the whole log:', 'note'), command(logCommand, 'print the whole log')],
  ];
  return section('Log', body, 'log');
}

function leftOut({ logs, verdict }: TrialData, kept: number): string {
  const ofAnomaly = verdict.anomalies.length > 0 ? ', and those that name the anomaly’s key or are near it' : '';
  return (
    `This page holds ${count(kept)} of ${plural(logs.length, 'log line')}, and leaves out ` +
    `${count(logs.length - kept)}. It prefers stack traces, warnings, the lines after a restart${ofAnomaly}.`
  );
}
