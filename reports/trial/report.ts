/** Renders a trial's report as one self-contained HTML file. The same trial always gives the same bytes. */

import { deflateRawSync } from 'node:zlib';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { truncate } from '../../runtime/text.ts';
import { loadPageScript, loadPageStyle } from '../browser-bundle.ts';
import { html, type Markup, trustMarkup } from '../escape.ts';
import { renderFoldedSection, renderSection } from '../parts.ts';
import { renderStaticPage } from '../static-page.ts';
import { describeTrialSystem } from '../tested-system.ts';
import { chooseTimeScale } from '../times.ts';
import { selectShownCore } from './core/selection.ts';
import { buildTransactionGraph } from './cycle/graph.ts';
import { renderDownloads } from './downloads.ts';
import { renderExplanation, renderOtherAnomalies } from './explanation.ts';
import { renderHeader } from './first-screen/header.ts';
import { renderNonViolation } from './first-screen/non-violation.ts';
import { renderProofSection } from './first-screen/proof.ts';
import { withHostNames } from './host-names.ts';
import { renderLogSection } from './log/section.ts';
import { selectLogs } from './log/selection.ts';
import { renderMessageDiagram } from './messages/diagram.ts';
import { renderEventDiagram } from './messages/io/section.ts';
import { hasRates, renderOverview } from './overview.ts';
import { buildClockLines } from './page-data/clocks.ts';
import { packOperations } from './page-data/columns.ts';
import { selectIoEntries } from './page-data/io-entries.ts';
import type { PageRecord } from './page-data/page-data.ts';
import { buildPageSample } from './page-data/sample.ts';
import {
  OPERATIONS_MAX,
  SAMPLE_MAX,
  selectMessages,
  selectNodeEvents,
  selectOperations,
} from './page-data/selection.ts';
import { type ChartSeries, computeChartSeries, computeDensity } from './page-data/series.ts';
import { renderScriptSection } from './script-section.ts';
import { renderCoverageSection, renderProvenanceSection } from './sections.ts';
import { createReportContext, createSentenceContext } from './sentence/context.ts';
import { chooseAnomalyScale } from './sentence/precision.ts';
import { anomalyTitleOf, buildHeadedAnomaly, describeTrialVerdict } from './sentence/verdict.ts';
import { isImportedHistory, type TrialData } from './trial-data.ts';

/** Anomalies that the timeline can jump between; the record may hold more. */
const ANOMALIES_MAX = 500;
/** A record with fewer operations than this always fits in the page, so it needs no density row. */
const DENSITY_OPERATIONS_MIN = 10_000;
/** Limits the embedded data so that the whole page, including script and styles, stays within 2 MB. */
const PACKED_CHARACTERS_MAX = 1_600_000;

/** Renders the whole page. The result does not depend on the clock, random numbers or the environment. */
export function renderReport(recorded: TrialData): string {
  const data = withHostNames(recorded);
  const context = createReportContext(data);
  const series = computeChartSeries(data.operations, data.faults, data.nodeEvents, data.trial.durationNs);
  const diagram = renderMessageDiagram(context);
  const eventDiagram = renderEventDiagram(context);
  const [anomaly] = data.trial.outcome === 'violation' ? diagnose(data).anomalies : [];
  const violation = anomaly && createSentenceContext(context.data, anomaly);
  // A trial that broke before its clients began has nothing to draw or count.
  const hasHistory = data.operations.length > 0 || anomaly !== undefined;
  const pageRecord = hasHistory ? buildPageRecord(data, series) : null;
  const log = renderLogSection(data, pageRecord?.logs.length ?? 0);
  const usedCharacters = html`${diagram}${eventDiagram}${log}`.markup.length;
  const overview = violation || !hasHistory ? null : renderOverviewSection(data, series);
  // Any other outcome begins with its reasons.
  const isPass = data.trial.outcome === 'pass';
  const sections = [
    violation ? [eventDiagram, renderExplanation(violation), diagram] : isPass ? null : overview,
    renderScriptContainers(data, hasRates(data)),
    log,
    anomaly === undefined ? diagram : null,
    renderCoverageSection(data, series),
    renderOtherAnomalies(context),
  ];
  const titleParts = [
    // The first half of "(via n2, follower → leader)" would name a false role.
    truncate(describeTrialVerdict(data), 90).replace(/ \([^)]*…$/, ' …'),
    describeTrialSystem(data.trial),
    truncate(data.trial.id, 40),
  ];
  const title = html`${titleParts.filter((part) => part !== null).join(' · ')}`;
  const body = html`${hasHistory ? html`<a class="skip" href="#timeline">Skip to the timeline</a>` : null}
<main>
${renderHeader(data)}
${isPass ? overview : null}
${violation ? renderProofSection(violation) : renderNonViolation(data)}
${renderScriptSection(data)}
${hasHistory ? sections : log}
${renderProvenanceSection(data, hasHistory ? renderDownloads(data) : null)}
</main>
${pageRecord && renderEmbeddedData(data, pageRecord, PACKED_CHARACTERS_MAX - usedCharacters)}`;
  return renderStaticPage(title, loadPageStyle('timeline', 'picture', 'proof', 'diagram'), body, loadPageScript());
}

function renderOverviewSection(data: TrialData, series: ChartSeries): Markup | null {
  return renderSection(
    `The ${isImportedHistory(data.trial) ? 'history' : 'trial'} at a glance`,
    renderOverview(data, series),
    'at-a-glance',
  );
}

/**
 * Renders empty containers for the page's script to fill. Charts need times, and both charts and table need operations.
 */
function renderScriptContainers({ trial, operations }: TrialData, hasCharts: boolean): Markup {
  const renderContainer = (id: string, title: string): Markup | null =>
    renderFoldedSection(title, html`<div id="${id}-root"></div>`, id);
  const charts = hasCharts
    ? renderContainer('charts', `The whole ${isImportedHistory(trial) ? 'history' : 'trial'} in numbers`)
    : null;
  const folds = operations.length === 0 ? null : [renderContainer('operations', 'Operations'), charts];
  return html`<div class="js-only">${renderContainer('timeline', 'Timeline')}${folds}</div>`;
}

/**
 * Embeds the record and the operations for the page's script, each deflated and in base64. If they exceed their size
 * budget, the operations are sampled, never truncated.
 */
function renderEmbeddedData(data: TrialData, pageRecord: PageRecord, charactersMax: number): Markup {
  let max = data.operations.length <= OPERATIONS_MAX ? OPERATIONS_MAX : SAMPLE_MAX;
  for (;;) {
    const selected = selectOperations(data, max);
    const record = deflateToBase64(
      new TextEncoder().encode(JSON.stringify({ ...pageRecord, ...buildPageSample(data, selected) })),
    );
    const operations = deflateToBase64(packOperations(selected.shown));
    const length = record.length + operations.length;
    if (length <= charactersMax || max < 1000)
      return html`<script type="application/octet-stream" id="page-record">${trustMarkup(record)}</script>
<script type="application/octet-stream" id="page-operations">${trustMarkup(operations)}</script>`;
    // Retry with slightly fewer operations than should fit, and at least 3% fewer, so that the loop ends.
    const fittingShare = Math.max(0.05, (charactersMax - record.length) / operations.length);
    max = Math.floor(selected.shown.length * Math.min(0.97, fittingShare * 0.98));
  }
}

function deflateToBase64(bytes: Uint8Array): string {
  return deflateRawSync(bytes, { level: 7 }).toString('base64');
}

function buildPageRecord(data: TrialData, series: ChartSeries): PageRecord {
  const messages = selectMessages(data);
  const logs = selectLogs(data);
  const events = selectNodeEvents(data);
  const first = diagnose(data).anomalies[0];
  return {
    trial: {
      id: data.trial.id,
      outcome: data.trial.outcome,
      system: data.trial.system,
      nodes: data.trial.nodes,
      durationNs: data.trial.durationNs,
      timeless: data.timeless === true,
      ...(data.notation && { notation: data.notation }),
      spec: data.trial.spec,
    },
    letters: first === undefined ? [] : selectShownCore(data, first).operations.map(({ index }) => index),
    scale: first === undefined ? chooseTimeScale(data.trial.durationNs, data) : chooseAnomalyScale(data, first),
    anomalies: diagnose(data)
      .anomalies.slice(0, ANOMALIES_MAX)
      .map((anomaly) => {
        const { offendingCall } = diagnoseAnomaly(data, anomaly);
        // In a cycle, no transaction is more to blame than the others.
        const graph = buildTransactionGraph(createReportContext(data), anomaly);
        const isCycle = graph !== null && graph.arrows.length === graph.boxes.length;
        return {
          title: anomalyTitleOf(data, anomaly),
          sentence: buildHeadedAnomaly(data, anomaly).body,
          key: offendingCall?.key ?? anomaly.key,
          core: offendingCall ? [offendingCall.index] : anomaly.core,
          culprit: isCycle ? null : (offendingCall?.index ?? anomaly.culprit),
          at: anomaly.at,
        };
      }),
    keys: data.verdict.keys.filter((key) => key.valid !== true).map((key) => key.key),
    faults: diagnose(data).periods,
    nodeEvents: events.shown,
    messages: messages.shown,
    io: selectIoEntries(data),
    logs: logs.shown,
    series,
    clocks: buildClockLines(data.nodeEvents, data.trial),
    density:
      data.operations.length > DENSITY_OPERATIONS_MIN ? computeDensity(data.operations, data.trial.durationNs) : null,
    totals: {
      operations: data.operations.length,
      messages: messages.total,
      logs: logs.total,
      nodeEvents: events.total,
    },
  };
}
