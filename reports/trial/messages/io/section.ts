/** Renders the report's section that follows a violation's values through the I/O events of simulated servers. */

import type { Anomaly } from '../../../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../../../diagnosis/diagnose.ts';
import { showsNoEffect } from '../../../../diagnosis/faults/nearby.ts';
import type { DiagramFocus } from '../../../../diagnosis/focus.ts';
import { CLIENT_NODE, type IoEvent, type IoRecord } from '../../../../history/io-events.ts';
import { endTimeOf } from '../../../../history/operation.ts';
import { isReadOnly } from '../../../../history/operation-names.ts';
import { formatCount, pluralize } from '../../../../runtime/text.ts';
import { type Content, html, type Markup } from '../../../escape.ts';
import { describeOmissions } from '../../../log/io-text.ts';
import { renderCollapsed, renderParagraph, renderSection } from '../../../parts.ts';
import { SECONDS, withDecimals } from '../../../times.ts';
import type { ReportContext } from '../../sentence/context.ts';
import { chooseLanes, renderSequence } from '../sequence.ts';
import { traceProofCalls } from './calls.ts';
import { chooseEvents, type EventFocus } from './choose.ts';
import { indexEvents, nodesOf } from './event-index.ts';
import { buildEventRows } from './rows.ts';
import { describeSightings } from './sightings.ts';

/** A program's system calls are microseconds apart. */
const SCALE = withDecimals(SECONDS, 6);

/** Null unless the trial has a violation and recorded I/O events. */
export function renderEventDiagram(context: ReportContext): Markup | null {
  const { io, trial, logCommand } = context.data;
  if (io === undefined || trial.outcome !== 'violation') return null;
  const diagramFocus = context.focus;
  if (diagramFocus.anomaly === null) return null;
  const focus = chooseEventFocus(context, io, diagramFocus.anomaly, diagramFocus);
  const { initial, expanded } = chooseEvents(focus);
  const renderEvents = (events: readonly IoEvent[]): Markup => {
    const involved = [CLIENT_NODE, ...events.flatMap(nodesOf), ...focus.suspects];
    const disks = chooseLanes(context, involved).filter((lane) => lane !== CLIENT_NODE);
    const rows = buildEventRows(context, diagramFocus, focus, events, disks);
    return renderSequence(context, { lanes: [CLIENT_NODE, ...disks], disks, scale: SCALE }, rows);
  };
  const changes = focus.calls.filter(({ isCentral, operation }) => isCentral && !isReadOnly(operation.f));
  const body = [
    changes.map((call) => renderParagraph(describeSightings(focus, call, trial.nodes), 'sightings')),
    renderParagraph(describeOmissions(io), 'sequence-key'),
    initial.length === 0
      ? null
      : [renderEvents(initial), renderParagraph(renderLegend(initial.length, io, logCommand), 'sequence-key')],
    expanded.length > initial.length ? renderCollapsed(`Show ${expanded.length} events`, renderEvents(expanded)) : null,
  ];
  const hasValue = changes.some(({ values }) => values.length > 0);
  return renderSection(hasValue ? 'The path of the value' : 'The events that led to it', body, 'events');
}

function chooseEventFocus(
  context: ReportContext,
  io: IoRecord,
  anomaly: Anomaly,
  { operations, nodes, at }: DiagramFocus,
): EventFocus {
  const { data } = context;
  const index = indexEvents(io);
  const calls = traceProofCalls(context, index, anomaly, operations);
  const culprit = calls.find(({ operation }) => operation.index === anomaly.culprit);
  const answeredBy = culprit?.answer?.node ?? culprit?.operation.node;
  const answerTimes = calls.flatMap(({ operation }) => (operation.outcome === 'ok' ? endTimeOf(operation) : []));
  // An outage is dated at the start of the recovery, and lasts to the end. So does the absence of a queue's element.
  const lastsToEnd = anomaly.violation === 'liveness' || diagnoseAnomaly(data, anomaly).loss?.read === null;
  return {
    ...index,
    calls,
    suspects: answeredBy ? [answeredBy] : nodes,
    until: lastsToEnd ? data.trial.durationNs : Math.max(at, ...answerTimes),
    faults: diagnose(data).periods.filter((period) => !showsNoEffect(period)),
  };
}

function renderLegend(shownCount: number, { total }: IoRecord, logCommand: string | undefined): Content {
  return [
    `${formatCount(shownCount)} of ${pluralize(total, 'event')}. Time runs down, not to scale. `,
    'A dotted line is a disk, a grey band a stopped node, and an amber band another fault. ',
    'Requests and answers are matched to calls by their bytes and times. Roles are polled, so they may lag. ',
    logCommand === undefined
      ? null
      : html`Open an event’s number to debug it; <code>${logCommand} --events</code> lists the whole record.`,
  ];
}
