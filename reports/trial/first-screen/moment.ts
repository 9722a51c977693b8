/** Shows what else happened at the moment of the wrong answer: a change of leader, and the nearest log lines. */

import { diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { diagnoseEvents } from '../../../diagnosis/io/diagnose-events.ts';
import { isSameRole, lastReportOf, type NodeSpan } from '../../../diagnosis/nodes/timeline.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { html, type Markup } from '../../escape.ts';
import { toExcerptRow } from '../../log/excerpt-row.ts';
import { formatDuration } from '../../times.ts';
import { renderExcerptRow } from '../log/quote.ts';
import { selectLinesAtAnswer } from '../log/selection.ts';
import type { SentenceContext } from '../sentence/context.ts';

/** A leader counts as new for this long. */
const NEW_LEADER_NS = 500e6;

export function renderMomentOfAnswer({ data, anomaly, spans }: SentenceContext): Markup | null {
  const { wronglyAnswered } = diagnoseAnomaly(data, anomaly);
  // A database logs unrelated conflicts all the time.
  if (wronglyAnswered?.outcome !== 'ok' || data.verdict.isolation !== undefined) return null;
  const { wrong } = diagnoseEvents(data)?.focus ?? {};
  const sentAt = wrong?.operation === wronglyAnswered ? wrong.answer?.at : undefined;
  const answeredAt = sentAt ?? endTimeOf(wronglyAnswered);
  const own = spans.get(wronglyAnswered.node ?? '') ?? [];
  const election =
    describeNewLeader(own, answeredAt) ??
    describeOldLeader(own, [...spans.values()].flat(), wronglyAnswered.invokedAt, answeredAt);
  const rows = selectLinesAtAnswer(data, anomaly).map((line) =>
    renderExcerptRow({ ...toExcerptRow([line]), time: formatOffset(line.at - answeredAt).padStart(14) }),
  );
  if (election === null && rows.length === 0) return null;
  // A node may log a line while its answer is on the way.
  const moment = sentAt === undefined ? 'reached the client' : 'was sent';
  const heading = rows.length === 0 ? null : `Logged around the moment when the wrong answer ${moment}:`;
  return html`<p class="circumstances">${election && html`<b>${election}</b> `}${heading}</p>
<div class="excerpt entries">${rows}</div>`;
}

const formatOffset = (ns: number): string => `${formatDuration(Math.abs(ns))} ${ns > 0 ? 'after ' : 'before'}`;

/** `spans` are those of the node that answered. Null unless it is known to have become leader near that time. */
function describeNewLeader(spans: readonly NodeSpan[], answeredAt: number): string | null {
  const election = spans.findLast(
    (span, position) =>
      endsInElection(span, spans[position + 1]) &&
      (span.gap ? span.from : span.to) <= answeredAt &&
      answeredAt - span.to <= NEW_LEADER_NS,
  );
  if (election === undefined) return null;
  const { node, gap, to } = election;
  const when = `${formatOffset(to - answeredAt).trim()} its answer`;
  if (gap === undefined) return `${node} became leader ${when}.`;
  // The last span ends with the trial, before the final poll.
  if (election === spans.at(-1)) return `${node} became leader around that time: the next poll saw it lead.`;
  return to > answeredAt
    ? `${node} became leader around that time: a poll first saw it lead ${when}.`
    : `${node} was first seen as the new leader ${when}.`;
}

/** Null unless the node that answered had last reported itself as leader, and another one was seen to lead since. */
function describeOldLeader(
  own: readonly NodeSpan[],
  all: readonly NodeSpan[],
  calledAt: number,
  answeredAt: number,
): string | null {
  const atCall = own.findLast(({ from }) => from <= calledAt);
  if (atCall === undefined || lastReportOf(atCall).role !== 'leader') return null;
  const { term } = lastReportOf(atCall);
  const successor = all
    .filter(
      ({ node, group, role, from }) =>
        node !== atCall.node && group === atCall.group && role === 'leader' && from <= answeredAt,
    )
    // Without terms, both may have led all along.
    .filter((span) => (term !== null && span.term !== null ? span.term > term : span.from > atCall.from))
    .sort((a, b) => a.from - b.from)[0];
  if (successor === undefined) return null;
  const pause = own.findLast(({ paused, to }) => paused && to > calledAt && to <= answeredAt);
  const resumed = pause
    ? ` ${atCall.node} answered ${formatDuration(answeredAt - pause.to)} after its pause ended.`
    : '';
  const when = `${formatDuration(answeredAt - successor.from)} before this answer`;
  return `${atCall.node} was the old leader: ${successor.node} was first seen to lead ${when}.${resumed}`;
}

function endsInElection({ role, gap }: NodeSpan, next: NodeSpan | undefined): boolean {
  if (gap === undefined) return role !== null && role !== 'leader' && next?.role === 'leader';
  // A node that starts as leader and has no terms may be a fixed primary.
  if (gap.after?.role !== 'leader' || (gap.before === null && gap.after.term === null)) return false;
  // A pause divides a gap into several spans.
  return next === undefined || isSameRole(lastReportOf(next), gap.after);
}
