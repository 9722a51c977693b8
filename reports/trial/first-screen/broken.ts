/**
 * Renders the top of the report for a broken trial: one that could not test the system, for example because a node did
 * not start. It gives the cause and what is needed to fix it, such as the node's command and last log lines.
 */

import type { NodeEvent } from '../../../history/trial-records.ts';
import { joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { type Content, html } from '../../escape.ts';
import { describeLine } from '../../log/structured.ts';
import { renderFacts, renderList, renderSection } from '../../parts.ts';
import { capitalize } from '../../wording.ts';
import type { VerdictText } from '../sentence/anomaly-sentence.ts';
import { explainBrokenOutcome, listDistinctReasons } from '../sentence/verdict.ts';
import type { TrialData } from '../trial-data.ts';

const LINES_MAX = 10;
const TEXT_MAX = 600;

/** A node's output is left out, because it follows as a block. */
export function buildBrokenHeadline(data: TrialData): VerdictText {
  const { verdict } = data;
  const [first] = listDistinctReasons(verdict);
  const { output } = first?.data ?? {};
  const text = first?.text ?? 'no reason was recorded';
  const cause = findLastLogLines(data).length > 0 && output ? text.replace(`; ${output}`, '') : text;
  const others = findFailingNodes(data).slice(1);
  const { operations } = verdict.statistics;
  return {
    lead: `${capitalize(truncate(cause, TEXT_MAX).replace(/[.\s]+$/, ''), data.trial.nodes)}.`,
    details: [
      others.length === 0 ? '' : `${joinWithAnd(others)} failed too.`,
      `${capitalize(explainBrokenOutcome(verdict))}. Fix the cause, and run it again.`,
      operations === 0
        ? ''
        : `It had recorded ${pluralize(operations, 'operation')}${verdict.valid === true ? ', without a violation' : ''}.`,
    ].filter(Boolean),
  };
}

export function renderBrokenTrial(data: TrialData): Content {
  // Set if a test call before the workload got the wrong answer. Its `place` locates the client's code for that call.
  const { misunderstanding: preflightMismatch } = data.verdict;
  const [node] = findFailingNodes(data);
  const started = data.nodeEvents.findLast((event) => event.node === node && event.kind === 'started');
  const { commands = [], log: logPath = '' } = started?.detail ?? {};
  const relativePathStart = logPath.indexOf(`/nodes/${data.trial.id}/`);
  const renderCode = (text: unknown): Content => html`<code>${truncate(String(text), TEXT_MAX)}</code> `;
  const lines = findLastLogLines(data).map(
    (line) => `${node === undefined ? `${line.node}  ` : ''}${truncate(describeLine(line), 300)}\n`,
  );
  const rows = renderFacts([
    ['Expected', preflightMismatch === undefined ? null : truncate(preflightMismatch.expected, TEXT_MAX)],
    ['Look at', preflightMismatch?.place ?? null],
    [`Command of ${node}`, commands.map(renderCode)],
    [
      node === undefined ? 'Latest warnings' : 'Its last lines',
      lines.length === 0 ? null : html`<pre class="log" tabindex="0">${lines}</pre>`,
    ],
    [
      'Its whole log',
      relativePathStart < 0
        ? null
        : [renderCode(logPath.slice(relativePathStart + 1)), 'in Ordeal’s data folder (--store)'],
    ],
  ]);
  const others = listDistinctReasons(data.verdict).slice(1);
  return renderSection('What failed', [
    rows,
    renderList(
      others.map(({ text }) => capitalize(truncate(text, TEXT_MAX), data.trial.nodes)),
      'reasons',
    ),
  ]);
}

/**
 * The nodes that the verdict's structured reasons name, or else those that exited by themselves: Ordeal had not `asked`
 * them to stop, and no fault had hit a node that they depend on.
 */
function findFailingNodes({ verdict, nodeEvents, trial }: TrialData): string[] {
  const named = (verdict.codedReasons ?? [])
    .map(({ data }) => String(data.node))
    .filter((node) => trial.nodes.includes(node));
  const isUnexpectedExit = ({ kind, detail }: NodeEvent): boolean =>
    kind === 'exited' && detail?.asked === false && !detail.faultedDependency;
  return [...new Set(named.length > 0 ? named : nodeEvents.filter(isUnexpectedExit).map(({ node }) => node))];
}

function findLastLogLines(data: TrialData): TrialData['logs'] {
  const [node] = findFailingNodes(data);
  return data.logs
    .filter((line) => (node === undefined ? ['error', 'warn'].includes(line.level) : line.node === node))
    .slice(-LINES_MAX);
}
