/** Renders the sequence diagrams of the messages that led to a violation, for nodes that exchange whole messages. */

import { diagnose } from '../../../diagnosis/diagnose.ts';
import type { DiagramFocus } from '../../../diagnosis/focus.ts';
import type { MessageRecord } from '../../../history/trial-records.ts';
import { formatCount, pluralize } from '../../../runtime/text.ts';
import { isSimulated } from '../../../world/name.ts';
import { html, type Markup } from '../../escape.ts';
import { renderCollapsed, renderFoldedSection, renderParagraph, renderSection } from '../../parts.ts';
import { excerptStartOf } from '../log/nearby.ts';
import type { ReportContext } from '../sentence/context.ts';
import { chooseMessages } from './choose.ts';
import { termOf } from './content.ts';
import { findDecisiveMessages } from './decisive.ts';
import { buildDiagramRows } from './rows.ts';
import { chooseLanes, renderSequence } from './sequence.ts';

const INITIAL_MESSAGES_MAX = 14;
const EXPANDED_MESSAGES_MAX = 60;

/** Null if no message was recorded. */
export function renderMessageDiagram(context: ReportContext): Markup | null {
  const { data } = context;
  if (data.messages.length === 0) return null;
  const { focus } = diagnose(data);
  const decisive = findDecisiveMessages(data, focus);
  const choose = (max: number, since?: number): MessageRecord[] =>
    chooseMessages(data.messages, data.nodeEvents, focus, max, [...decisive.keys()], since);
  const initial = choose(INITIAL_MESSAGES_MAX, focus.anomaly ? excerptStartOf(data, focus.anomaly) : undefined);
  // The folded diagram reaches further back, for a cause that is older.
  const expanded = choose(EXPANDED_MESSAGES_MAX);
  if (initial.length === 0)
    return data.trial.world !== null && !isSimulated(data.trial) ? renderParagraph(NONE_KEPT, 'sequence-key') : null;
  const legend = [
    `${formatCount(initial.length)} of ${pluralize(data.messageTotal ?? data.messages.length, 'recorded message')}, each at its arrival.`,
    'Time runs down, not to scale.',
    focus.clues.length > 0 && 'Those that broke a rule of Raft are marked, and stand where they were sent.',
    initial.some((message) => termOf(message) !== null) && 'Colours are terms.',
    focus.elections.length > 0 && 'A thick line is a leader.',
    'A grey band is a node that is down or paused; an amber band is another fault.',
  ];
  const renderMessages = (messages: readonly MessageRecord[]): Markup => {
    const lanes = chooseLanes(context, listInvolvedNodes(focus, messages));
    return renderSequence(context, { lanes }, buildDiagramRows(context, focus, messages, lanes, decisive));
  };
  const body = [
    renderParagraph(legend.filter(Boolean).join(' '), 'sequence-key'),
    renderMessages(initial),
    expanded.length > initial.length
      ? renderCollapsed(`Show ${expanded.length} messages`, renderMessages(expanded))
      : null,
  ];
  return focus.anomaly === null
    ? renderFoldedSection('A sample of the messages', body, 'messages')
    : renderSection('The messages that led to it', body, 'messages');
}

const NONE_KEPT = html`No message from before this violation was kept.
A long trial keeps only its latest messages; <code>--fail-fast</code> ends it in time.`;

const listInvolvedNodes = (focus: DiagramFocus, messages: readonly MessageRecord[]): string[] => [
  ...messages.flatMap(({ from, to }) => [from, to]),
  ...focus.nodes,
];
