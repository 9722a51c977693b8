/** Renders the report's section that follows a violation's values through the I/O events of simulated servers. */

import { diagnose } from '../../../../diagnosis/diagnose.ts';
import { LANES_MAX } from '../../../../diagnosis/focus.ts';
import { findLinesBeforeAnswer } from '../../../../diagnosis/io/before-answer.ts';
import { diagnoseEvents } from '../../../../diagnosis/io/diagnose-events.ts';
import { nodesOf } from '../../../../diagnosis/io/event-index.ts';
import { CLIENT_NODE, type IoEvent, type IoRecord } from '../../../../history/io-events.ts';
import { isPolledStatus } from '../../../../history/trial-records.ts';
import { formatCount, pluralize } from '../../../../runtime/text.ts';
import { type Content, html, type Markup } from '../../../escape.ts';
import { describeOmissions } from '../../../log/io-text.ts';
import { describeMissingStacks } from '../../../log/stack-text.ts';
import { renderCollapsed, renderParagraph, renderSection } from '../../../parts.ts';
import { SECONDS, withDecimals } from '../../../times.ts';
import { renderCrashStep } from '../../crash-step/section.ts';
import { excerptStartOf } from '../../log/nearby.ts';
import { sortNodeNames } from '../../nodes/describe.ts';
import type { ReportContext } from '../../sentence/context.ts';
import type { TrialData } from '../../trial-data.ts';
import { renderSequence } from '../sequence.ts';
import { renderCrashStacks } from './frames.ts';
import { renderProgress } from './progress.ts';
import { buildEventRows } from './rows.ts';
import { describeSightings } from './sightings.ts';

/** A program's system calls are microseconds apart. */
const SCALE = withDecimals(SECONDS, 6);
const INITIAL_LINES_MAX = 3;
const EXPANDED_LINES_MAX = 12;

/** Null unless the trial has a violation and recorded I/O events. */
export function renderEventDiagram(context: ReportContext): Markup | null {
  const { io, trial } = context.data;
  const diagnosis = diagnoseEvents(context.data);
  if (io === undefined || diagnosis === null) return null;
  const { focus, initial, expanded } = diagnosis;
  const { primary } = diagnose(context.data);
  const since = primary ? excerptStartOf(context.data, primary) : -Infinity;
  const logs = context.data.logs.filter(({ at }) => at >= since);
  const renderEvents = (events: readonly IoEvent[], linesMax: number): Markup => {
    const involved = new Set([...events.flatMap(nodesOf), ...focus.suspects]);
    const disks = sortNodeNames([...involved].filter((lane) => lane !== CLIENT_NODE).slice(0, LANES_MAX - 1));
    const lines = findLinesBeforeAnswer(focus, io, logs, linesMax);
    const rows = buildEventRows(context, focus, events, lines, disks);
    return renderSequence(context, { lanes: [CLIENT_NODE, ...disks], disks, scale: SCALE }, rows);
  };
  const { changes, progress } = focus;
  const body = [
    progress === null
      ? changes.map((call) => renderParagraph(describeSightings(focus, call, trial.nodes), 'sightings'))
      : renderParagraph(renderProgress(focus, progress), 'sightings'),
    renderCrashStacks(io),
    renderParagraph(describeOmissions(io), 'sequence-key'),
    renderParagraph(describeMissingStacks(io), 'sequence-key'),
    initial.length === 0
      ? null
      : [
          renderEvents(initial, INITIAL_LINES_MAX),
          renderParagraph(renderLegend(initial.length, io, context.data), 'sequence-key'),
        ],
    expanded.length > initial.length
      ? renderCollapsed(`Show ${expanded.length} events`, renderEvents(expanded, EXPANDED_LINES_MAX))
      : null,
  ];
  const hasValue = changes.some(({ values }) => values.length > 0);
  const title = hasValue ? 'The path of the value' : 'The events that led to it';
  return html`${renderSection(title, body, 'events')}${renderCrashStep(context.data, diagnosis)}`;
}

function renderLegend(shownCount: number, { total }: IoRecord, { logCommand, nodeEvents }: TrialData): Content {
  return [
    `${formatCount(shownCount)} of ${pluralize(total, 'event')}. Time runs down, not to scale. `,
    'A dotted line is a disk, a grey band a stopped node, and an amber band another fault. ',
    'Requests and answers are matched to calls by their bytes and times. ',
    nodeEvents.some(isPolledStatus) ? 'Roles are polled, so they may lag. ' : null,
    logCommand === undefined
      ? null
      : html`Open an event’s number to debug it; <code>${logCommand} --events</code> lists the whole record.`,
  ];
}
