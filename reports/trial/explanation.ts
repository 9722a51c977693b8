/**
 * Renders the explanation below a violation's picture: what the consistency model requires, and the numbered steps of
 * the proof. Also lists the trial's other anomalies.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { findSplitBrain } from '../../diagnosis/nodes/minority-leaders.ts';
import { formatCount, truncate } from '../../runtime/text.ts';
import { type Content, html, type Markup } from '../escape.ts';
import { renderCollapsed, renderFoldedSection, renderList, renderParagraph, renderSection } from '../parts.ts';
import {
  capitalize,
  formatKeyName,
  letterOf,
  nameProcessesAsClients,
  PROOF_STEP_CHARACTERS_MAX,
  truncateMiddle,
} from '../wording.ts';
import { isCulprit, type ShownCore, selectShownCore } from './core/selection.ts';
import { renderLogExcerpt } from './log/quote.ts';
import { describeAnomaly, displayedKindOf } from './sentence/anomaly-sentence.ts';
import { describeKeyGroup, isElement, type ReportContext, type SentenceContext } from './sentence/context.ts';
import { chooseAnomalyScale } from './sentence/precision.ts';
import { describeShapes } from './sentence/shapes.ts';
import { describeMinorityLeader } from './sentence/situation.ts';
import {
  anomalyTitleOf,
  buildHeadedAnomaly,
  describeMalformedAnswer,
  describeUndecidedKeys,
} from './sentence/verdict.ts';
import { renderRawFacts, renderSystemAnomaly } from './system-anomaly.ts';
import { renderAnomalyCounts, renderConsistencyLevels, renderStandaloneHistory } from './transaction-levels.ts';
import { isImportedHistory, type TrialData } from './trial-data.ts';

const OTHERS_MAX = 20;
/** A step that uses more operations does not list their letters. */
const LETTERS_MAX = 8;

export function renderExplanation(context: SentenceContext): Content {
  const { data, anomaly, cause } = context;
  const core = selectShownCore(data, anomaly);
  const scale = chooseAnomalyScale(data, anomaly);
  const { lead } = describeAnomaly(data, anomaly, 'brief');
  const account = [capitalize(lead, data.trial.nodes), describeConfirmation(anomaly)];
  const body = [
    renderParagraph(displayedKindOf(data, anomaly).meaning, 'meaning'),
    // For a file, these name the assumptions that the violation rests on.
    isImportedHistory(data.trial)
      ? data.verdict.reasons.map((note) => renderParagraph(`Note: ${note}`, 'meaning'))
      : [
          ...describeMalformedAnswer(data.verdict),
          ...describeShapes(data.verdict, anomaly),
          ...describeUndecidedKeys(data.verdict),
        ].map((note) => renderParagraph(note, 'meaning')),
    anomaly.core.length === 0 ? renderSystemAnomaly(data, anomaly) : renderProofSteps(data, anomaly, core),
    findSplitBrain(context.data, context.witnesses).map((leader) =>
      renderParagraph(describeMinorityLeader(leader, scale), 'meaning grave'),
    ),
    data.verdict.isolation === undefined ? renderConsistencyLevels(data) : null,
    renderCollapsed('In more detail', renderParagraph(account.filter(Boolean).join(' '), 'meaning')),
    renderLogExcerpt(data, anomaly),
    renderStandaloneHistory(data, anomaly),
    data.verdict.isolation === undefined ? renderOtherAnomaliesLink(data) : renderAnomalyCounts(data),
  ];
  const title = anomaly.core.length === 0 ? 'What was seen' : ['Why this is impossible', renderKeyName(data, anomaly)];
  return [renderSection(title, body, 'why'), cause ? renderCause(data, cause) : null];
}

function renderCause(data: TrialData, rule: Anomaly): Markup | null {
  const { title, meaning } = displayedKindOf(data, rule);
  return renderSection(`Cause: ${title}`, [renderParagraph(meaning, 'meaning'), renderRawFacts(rule)], 'cause');
}

function renderKeyName(data: TrialData, { key }: Anomaly): Markup | null {
  if (key === null) return null;
  return html`<span class="of-key">${describeKeyGroup(data, key) ?? `${isElement(data, key) ? 'element' : 'key'} ${formatKeyName(key)}`}</span>`;
}

/** The numbered proof. Each step ends with the letters of the operations it uses. */
function renderProofSteps({ notation }: TrialData, anomaly: Anomaly, core: ShownCore): Markup | null {
  const letters = new Map(core.operations.map((operation, i) => [operation.index, letterOf(i)]));
  const link = (index: number): Markup => {
    const style = isCulprit(anomaly, index) ? 'letter culprit' : 'letter';
    return html` <a class="${style}" href="#op=${index}" title="show it in the timeline">${letters.get(index) ?? ''}</a>`;
  };
  const steps = anomaly.argument.map(({ text, operations }) => {
    const lettered = operations.filter((index) => letters.has(index));
    return html`<li>${nameProcessesAsClients(truncateMiddle(text, PROOF_STEP_CHARACTERS_MAX), notation)}${lettered.length > LETTERS_MAX ? null : lettered.map(link)}</li>`;
  });
  return steps.length === 0 ? null : html`<ol class="argument">${steps}</ol>`;
}

/** Plain descriptions of the methods that can confirm an anomaly. */
const CONFIRMATIONS: { readonly [method: string]: string } = {
  enumeration: 'trying every possible order',
  'textbook search': 'a second, simpler search',
};

const describeConfirmation = ({ confirmedBy }: Anomaly): string | null =>
  confirmedBy && `Confirmed by ${CONFIRMATIONS[confirmedBy] ?? truncate(confirmedBy, 40)}.`;

/** Groups by title all anomalies except the one at the top of the report and its cause. */
function groupOtherAnomalies(data: TrialData): (readonly [string, readonly Anomaly[]])[] {
  const { anomalies, primary } = diagnose(data);
  const cause = primary && diagnoseAnomaly(data, primary).cause;
  const others = anomalies.filter((anomaly) => anomaly !== primary && anomaly !== cause);
  return [...Map.groupBy(others, (anomaly) => anomalyTitleOf(data, anomaly))];
}

function renderOtherAnomaliesLink(data: TrialData): Markup | null {
  const groups = groupOtherAnomalies(data);
  const others = groups.flatMap(([, group]) => group).length;
  if (others === 0) return null;
  const kinds = groups.map(([title, group]) => `${formatCount(group.length)} × ${title}`);
  const link = html`<a href="#others">${others === 1 ? 'One other anomaly' : `${formatCount(others)} other anomalies`}</a>`;
  return renderParagraph(
    [link, ` in this ${isImportedHistory(data.trial) ? 'history' : 'trial'}: ${kinds.join(', ')}`],
    'more',
  );
}

/** Lists the remaining anomalies, with one sentence for each. */
export function renderOtherAnomalies(context: ReportContext): Markup | null {
  const { data } = context;
  const renderItem = (anomaly: Anomaly): Content => {
    const core = selectShownCore(data, anomaly);
    const { body } = buildHeadedAnomaly(data, anomaly);
    return renderCollapsed(body, renderProofSteps(data, anomaly, core)) ?? body;
  };
  const groups = groupOtherAnomalies(data).map(([title, group]) => [
    html`<h3>${title} <span class="count">${group.length}</span></h3>`,
    renderList(group.slice(0, OTHERS_MAX).map(renderItem), 'anomalies'),
    group.length > OTHERS_MAX
      ? renderParagraph(`and ${formatCount(group.length - OTHERS_MAX)} more of this kind, all in the record`)
      : null,
  ]);
  return renderFoldedSection('Other anomalies', groups, 'others');
}
