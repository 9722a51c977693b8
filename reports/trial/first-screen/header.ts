/**
 * Renders the header of a trial's report: the outcome with one sentence, what a pass did not test, any caveats, and the
 * next command. The trial's settings and the other commands are collapsed.
 */

import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { reportsFoundValue } from '../../../history/declarations/questions.ts';
import { isFinalRead, type Json, type Operation } from '../../../history/operation.ts';
import { readSpecSettings } from '../../../history/schemas/spec.ts';
import { formatCount, joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { html, type Markup } from '../../escape.ts';
import { renderOutcomeBadge } from '../../outcome-badge.ts';
import { renderCollapsed, renderFacts, renderParagraph } from '../../parts.ts';
import { formatSystemLabel } from '../../tested-system.ts';
import { formatDuration, hasTimeUnit } from '../../times.ts';
import { capitalize } from '../../wording.ts';
import { describeUnusedLinks } from '../coverage.ts';
import { formatFaultSteps } from '../script-steps.ts';
import { describeCause, type VerdictText } from '../sentence/anomaly-sentence.ts';
import { createSentenceContext } from '../sentence/context.ts';
import { summarizeVerdict } from '../sentence/short-verdict.ts';
import { listMissedSites } from '../sentence/verdict.ts';
import { renderConsistencyLevels } from '../transaction-levels.ts';
import { isImportedHistory, type TrialData } from '../trial-data.ts';
import { buildBrokenHeadline } from './broken.ts';
import { renderNextCommand, renderOtherCommands } from './commands.ts';
import { renderGaps } from './non-violation.ts';

export function renderHeader(data: TrialData): Markup {
  const { outcome } = data.trial;
  const { title: anomalyTitle, sentence } = summarizeVerdict(data);
  const title = listMissedSites(data).length > 0 ? 'Crash site missed' : anomalyTitle;
  const { lead, details } = outcome === 'broken' ? buildBrokenHeadline(data) : separateCause(data, sentence);
  const related = (data.related ?? []).map(({ text, href }) =>
    href === null ? html`<span>${text}</span>` : html`<a href="${href}">${text}</a>`,
  );
  return html`<header class="verdict ${outcome}">
<div class="verdict-line">${renderOutcomeBadge(outcome)}${title && html`<span class="shape">${title}</span>`}<span class="brand">Ordeal</span></div>
<h1>${renderWithAsides(lead)}</h1>
${renderParagraph(details.join(' '), 'circumstances')}
${renderScenario(data)}
${outcome === 'violation' && data.verdict.isolation === undefined ? null : renderConsistencyLevels(data)}
${renderCaveats(data)}${outcome === 'pass' ? renderGaps(data) : null}
${renderNextCommand(data)}
<div class="asides">${renderSettings(data)}${renderOtherCommands(data)}${renderParagraph(related, 'related')}</div>
</header>`;
}

/** A broken rule stands below the heading, which keeps to what clients saw. */
function separateCause(data: TrialData, sentence: string): VerdictText {
  const { primary } = diagnose(data);
  const details = primary === undefined ? [] : describeCause(createSentenceContext(data, primary));
  return { lead: details.reduce((lead, cause) => lead.replace(` ${cause}`, ''), sentence), details };
}

/** For a trial that was shrunk on processes: how often it fails, and its steps. */
function renderScenario(data: TrialData): Markup | null {
  const { scenario } = data.trial.provenance;
  if (typeof scenario !== 'string') return null;
  const steps = formatFaultSteps(data).map((step) => html`<li>${step}</li>`);
  const list = steps.length === 0 ? null : html`<ol>${steps}</ol>`;
  return html`<div class="scenario"><p><strong>To reproduce:</strong> ${truncate(scenario, 1500)}</p>${list}</div>`;
}

/** Renders reasons to doubt a violation: signs that the history or the setup is at fault, and not the system. */
function renderCaveats(data: TrialData): (Markup | null)[] {
  const [first] = data.trial.outcome === 'violation' ? diagnose(data).anomalies : [];
  if (first === undefined) return [];
  // An empty answer in the anomaly may only mean that the file did not record the result.
  const missingResultsNote = data.notation?.traits?.untold;
  const isEmptyAnswer = (operation: Operation): boolean =>
    reportsFoundValue(operation) &&
    operation.outcome === 'ok' &&
    operation.result === null &&
    (operation.value === null || isFinalRead(operation));
  const linksNote = describeUnusedLinks(data.verdict.coverage);
  const mayLackResults = missingResultsNote !== undefined && diagnoseAnomaly(data, first).core.some(isEmptyAnswer);
  return [
    mayLackResults ? `Note on the file: ${truncate(missingResultsNote, 300)}.` : null,
    linksNote && `${capitalize(linksNote)}.`,
  ].map((text) => renderParagraph(text, 'meaning'));
}

/** Shows text in parentheses in a lighter font weight, so that the main clause stands out. */
function renderWithAsides(sentence: string): Markup {
  // Splitting with a capture group puts the parenthesised parts at the odd indexes. A call's arguments follow no space.
  const parts = sentence.split(/(?<!\S)(\([^()]*\))/);
  return html`${parts.map((part, i) => (i % 2 === 1 ? html`<span class="aside">${part}</span>` : part))}`;
}

function renderSettings(data: TrialData): Markup | null {
  const { trial, verdict } = data;
  const { operations, ok, fail, info } = verdict.statistics;
  const { commit, projectCommit, systemVersion, heldKeys: preexistingKeyCount } = trial.provenance;
  const { bugs: planted = [], options = {}, byHand } = trial.spec ?? {};
  const program = trial.system === 'maelstrom' && typeof options.node === 'string' ? options.node : null;
  const summaryParts = [
    truncate(program ?? formatSystemLabel(trial.system, trial.provenance.systemName) ?? trial.id, 80),
    trial.nodes.length > 0 && pluralize(trial.nodes.length, 'node'),
    trial.world,
    byHand ? 'typed by hand' : trial.workload,
    Number(preexistingKeyCount) > 0 &&
      `with ${pluralize(Number(preexistingKeyCount), 'key')} from earlier runs (shown as writes of client 0)`,
  ];
  const settings = Object.entries(options).filter(([, value]) => value !== '');
  const formatOptional = (json: Json | undefined, max: number, prefix = ''): string | null =>
    typeof json === 'string' ? prefix + truncate(json, max) : null;
  const times =
    data.timeless === true
      ? 'none in the file; event positions (from 0) are used instead'
      : 'as in the file, which names no unit';
  const rows = renderFacts(
    [
      [isImportedHistory(trial) ? 'File' : 'Trial', truncate(trial.id, 60)],
      ['Version', formatOptional(systemVersion, 120)],
      ['Settings', truncate(settings.map(([name, value]) => `${name}=${value}`).join(', '), 300)],
      ['Seed', trial.seed],
      ['Scenario', formatOptional(readSpecSettings(trial.spec)?.scenario, 60)],
      ['Project', formatOptional(projectCommit, 20, 'commit ')],
      ['Ordeal', formatOptional(commit, 20, 'commit ')],
      hasTimeUnit(data)
        ? ['Duration', trial.durationNs === 0 ? null : formatDuration(trial.durationNs)]
        : ['Times', times],
      [
        'Operations',
        operations === 0
          ? null
          : `${formatCount(operations)}: ${formatCount(ok)} ok, ${formatCount(fail)} fail, ${formatCount(info)} info`,
      ],
    ],
    'facts',
  );
  const legend = operations === 0 ? null : renderParagraph(OUTCOME_LEGEND, 'outcome-legend');
  const bugs =
    planted.length === 0
      ? null
      : html`, <b>planted ${planted.length === 1 ? 'bug' : 'bugs'} ${joinWithAnd(planted)}</b>`;
  return renderCollapsed([`Tested: ${summaryParts.filter(Boolean).join(', ')}`, bugs], [rows, legend], 'settings');
}

const OUTCOME_LEGEND =
  'ok: it happened, and was answered; fail: it did not happen; info: no answer came, so it may or may not have happened';
