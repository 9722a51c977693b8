/** Renders the report's section that follows a violation's values through the I/O events of simulated servers. */

import { diagnoseEvents } from '../../../../diagnosis/io/diagnose-events.ts';
import { nodesOf } from '../../../../diagnosis/io/event-index.ts';
import { CLIENT_NODE, type IoEvent, type IoRecord } from '../../../../history/io-events.ts';
import { isReadOnly } from '../../../../history/operation-names.ts';
import { formatCount, pluralize } from '../../../../runtime/text.ts';
import { type Content, html, type Markup } from '../../../escape.ts';
import { describeOmissions } from '../../../log/io-text.ts';
import { renderCollapsed, renderParagraph, renderSection } from '../../../parts.ts';
import { SECONDS, withDecimals } from '../../../times.ts';
import type { ReportContext } from '../../sentence/context.ts';
import { chooseLanes, renderSequence } from '../sequence.ts';
import { buildEventRows } from './rows.ts';
import { describeSightings } from './sightings.ts';

/** A program's system calls are microseconds apart. */
const SCALE = withDecimals(SECONDS, 6);

/** Null unless the trial has a violation and recorded I/O events. */
export function renderEventDiagram(context: ReportContext): Markup | null {
  const { io, trial, logCommand } = context.data;
  const diagnosis = diagnoseEvents(context.data);
  if (io === undefined || diagnosis === null) return null;
  const { focus, initial, expanded } = diagnosis;
  const renderEvents = (events: readonly IoEvent[]): Markup => {
    const involved = [CLIENT_NODE, ...events.flatMap(nodesOf), ...focus.suspects];
    const disks = chooseLanes(context, involved).filter((lane) => lane !== CLIENT_NODE);
    const rows = buildEventRows(context, context.focus, focus, events, disks);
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
