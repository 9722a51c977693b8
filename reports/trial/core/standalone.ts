/**
 * Exports the first anomaly's core (its minimal violating subhistory) on its own, without the rest of the report: as an
 * SVG picture or as Markdown, for pasting into an issue tracker.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { findSplitBrain } from '../../../diagnosis/nodes/minority-leaders.ts';
import type { Operation } from '../../../history/operation.ts';
import { escapeInvisible } from '../../../runtime/escape-invisible.ts';
import { pluralize } from '../../../runtime/text.ts';
import { loadPictureStyle } from '../../browser-bundle.ts';
import { escapeMarkdown, html, type Markup, trustMarkup } from '../../escape.ts';
import { renderTimelineSvg } from '../../static-timeline/picture.ts';
import { wrapText } from '../../text-layout.ts';
import { formatTime, type TimeScale } from '../../times.ts';
import { describeKey, formatClient, formatOperationLabel, letterOf, nameProcessesAsClients } from '../../wording.ts';
import { buildTransactionGraph } from '../cycle/graph.ts';
import { renderCyclePicture } from '../cycle/picture.ts';
import { buildStory } from '../lanes/story.ts';
import { describeServingNode } from '../nodes/describe.ts';
import { createReportContext, createSentenceContext, type ReportContext } from '../sentence/context.ts';
import { chooseAnomalyScale } from '../sentence/precision.ts';
import { describeMinorityLeader, describeSituation } from '../sentence/situation.ts';
import { describeTrialVerdict } from '../sentence/verdict.ts';
import { listProofSteps } from '../system-anomaly.ts';
import { isImportedHistory, type TrialData } from '../trial-data.ts';
import { type ShownCore, selectShownCore } from './selection.ts';

/** Returns standalone SVG or Markdown. Deterministic. Without an anomaly, it shows the verdict sentence. */
export function renderCore(data: TrialData, format: 'svg' | 'md'): string {
  return format === 'svg' ? renderCoreSvg(data) : renderCoreMarkdown(data);
}

const WIDTH = 960;
const LINE_HEIGHT = 19;
/** How many characters fit on one line of the picture. */
const LINE_CHARACTERS_MAX = 128;

function renderCoreSvg(data: TrialData): string {
  const context = createReportContext(data);
  const anomaly = diagnose(data).anomalies[0];
  const lines = wrapText(describeTrialVerdict(data), ({ length }) => length <= LINE_CHARACTERS_MAX);
  const picture = anomaly === undefined ? null : renderAnomalyPicture(context, anomaly);
  const innerSvg = picture === null ? '' : picture.markup;
  // Read the inner picture's height from its markup, and move that picture below the sentence.
  const viewBox = /viewBox="0 0 \d+ (\d+)"/.exec(innerSvg);
  const top = lines.length * LINE_HEIGHT + 18;
  const height = top + Number(viewBox?.[1] ?? 0);
  const positionedSvg = innerSvg.replace(/<svg class="(core[a-z ]*)"/, `<svg class="$1" x="0" y="${top}"`);
  const text = lines.map(
    (line, i) => html`<text x="12" y="${(i + 1) * LINE_HEIGHT + 3}" font-weight="600">${line}</text>`,
  );
  return html`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}"
 role="img" aria-label="${describeTrialVerdict(data)}"><style>${trustMarkup(loadPictureStyle())}</style>
<rect width="${WIDTH}" height="${height}" fill="#ffffff"/><g class="core" font-size="13.5">${text}</g>${trustMarkup(positionedSvg)}</svg>
`.markup;
}

function renderAnomalyPicture(context: ReportContext, anomaly: Anomaly): Markup | null {
  const graph = buildTransactionGraph(context, anomaly);
  if (graph !== null) return renderCyclePicture(graph, 'row');
  return renderTimelineSvg(buildStory(createSentenceContext(context.data, anomaly)), WIDTH);
}

function renderCoreMarkdown(data: TrialData): string {
  const context = createReportContext(data);
  const { trial } = data;
  const anomaly = diagnose(data).anomalies[0];
  const lines = [`**${escapeMarkdown(describeTrialVerdict(data))}**`, ''];
  const setup = [trial.system, trial.world, trial.workload].filter((part) => part !== null).join(', ');
  const seed = trial.seed === null ? '' : `, seed ${trial.seed}`;
  lines.push(
    `${isImportedHistory(trial) ? 'File' : 'Trial'} ${escapeMarkdown(trial.id)}${setup === '' ? '' : ` (${escapeMarkdown(setup)})`}${seed}.`,
    '',
  );
  if (anomaly !== undefined) {
    const anomalyContext = createSentenceContext(data, anomaly);
    const scale = chooseAnomalyScale(data, anomaly);
    const situation = [
      ...findSplitBrain(data, anomalyContext.witnesses).map((leader) => describeMinorityLeader(leader, scale)),
      ...describeSituation(anomalyContext, scale),
    ];
    if (situation.length > 0) lines.push(escapeMarkdown(situation.join(' ')), '');
    const core = selectShownCore(context.data, anomaly);
    const letters = new Map(core.operations.map((operation, i) => [operation.index, letterOf(i)]));
    const proofSteps =
      core.operations.length > 0
        ? anomaly.argument
        : listProofSteps(anomaly).map((text): Anomaly['argument'][number] => ({ text, operations: [] }));
    proofSteps.forEach((step, i) => {
      const names = step.operations.map((index) => letters.get(index)).filter((name) => name !== undefined);
      lines.push(
        `${i + 1}. ${escapeMarkdown(nameProcessesAsClients(step.text, data.notation))}${names.length === 0 || names.length > 8 ? '' : ` (${names.join(', ')})`}`,
      );
    });
    if (core.operations.length > 0) lines.push('', ...formatOperationsTable(context, core, scale));
  }
  const { repeat: suggestedCommands } = data;
  for (const command of suggestedCommands)
    lines.push(
      '',
      `    ${escapeInvisible(command.command.replace(/[\r\n]+/g, ' '))}${command.expect === null ? '' : `   # ${command.expect}`}`,
    );
  return `${lines.join('\n')}\n`;
}

function formatOperationsTable(context: ReportContext, core: ShownCore, scale: TimeScale): string[] {
  const formatCells = (row: readonly string[]): string => `| ${row.map(escapeMarkdown).join(' | ')} |`;
  const formatRow = (operation: Operation, i: number): string =>
    formatCells([
      letterOf(i),
      context.data.notation?.anonymous ? '–' : formatClient(operation, context.data.notation),
      `${formatOperationLabel(operation)}${operation.key === null ? '' : ` on ${describeKey(operation.key)}`}`,
      operation.outcome,
      formatTime(operation.invokedAt, scale),
      operation.completedAt === null ? '–' : formatTime(operation.completedAt, scale),
      describeServingNode(context.spans, operation) || '–',
    ]);
  const note =
    core.operations.length < core.total
      ? ['', `${core.operations.length} of ${pluralize(core.total, 'operation')} shown.`]
      : [];
  return [
    '| | client | operation | outcome | from | to | node |',
    '|---|---|---|---|---|---|---|',
    ...core.operations.map(formatRow),
    ...note,
  ];
}
