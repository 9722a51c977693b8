/**
 * Renders a report's "Log" section: the exceptions that nodes logged, the container for the script's searchable log,
 * and a note on omitted lines.
 */

import { formatCount, pluralize } from '../../../runtime/text.ts';
import { html, type Markup } from '../../escape.ts';
import { toLineEntry } from '../../log/entries.ts';
import { describeSilentNodes } from '../../log/silent-nodes.ts';
import { renderCollapsed, renderCopyableCommand, renderFoldedSection, renderParagraph } from '../../parts.ts';
import type { TrialData } from '../trial-data.ts';
import { describeException, findLoggedExceptions } from './exceptions.ts';
import { renderLogEntries } from './quote.ts';

const EXCEPTIONS_MAX = 5;
const TRACE_LINES_MAX = 40;

/** `embeddedCount` is the number of log lines that the page embeds. */
export function renderLogSection(data: TrialData, embeddedCount: number): Markup | null {
  const { logs, nodeEvents, logCommand } = data;
  const hint = renderParagraph(describeSilentNodes(nodeEvents, new Set(logs.map(({ node }) => node))), 'note');
  if (logs.length === 0)
    return nodeEvents.length === 0
      ? null
      : renderFoldedSection('Log', hint ?? renderParagraph('No node logged anything.', 'note'), 'log');
  const exceptions = findLoggedExceptions(data);
  const others = exceptions.length - EXCEPTIONS_MAX;
  const body = [
    hint,
    exceptions
      .slice(0, EXCEPTIONS_MAX)
      .map((exception) =>
        renderCollapsed(
          describeException(exception),
          renderLogEntries(exception.lines.slice(0, TRACE_LINES_MAX).map(toLineEntry)),
        ),
      ),
    others > 0 ? renderParagraph(`The log has ${pluralize(others, 'other exception')}.`, 'note') : null,
    embeddedCount === 0 ? null : html`<div id="log-root" class="js-only"></div>`,
    embeddedCount === 0 || embeddedCount === logs.length
      ? null
      : renderParagraph(describeOmittedLines(data, embeddedCount), 'note'),
    logCommand === undefined
      ? null
      : [renderParagraph('To print the whole log:', 'note'), renderCopyableCommand(logCommand, 'print the whole log')],
  ];
  return renderFoldedSection('Log', body, 'log');
}

function describeOmittedLines({ logs, verdict }: TrialData, embeddedCount: number): string {
  const anomalyNote = verdict.anomalies.length > 0 ? ', and those that name the anomaly’s key or are near it' : '';
  return (
    `This page holds ${formatCount(embeddedCount)} of ${pluralize(logs.length, 'log line')}, and leaves out ` +
    `${formatCount(logs.length - embeddedCount)}. It prefers stack traces, warnings, the lines after a restart${anomalyNote}.`
  );
}
