/** Shows what else happened at the moment of the wrong answer: an election of its node, and the nearest log lines. */

import { diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import type { NodeSpan } from '../../../diagnosis/nodes/timeline.ts';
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
  const answeredAt = endTimeOf(wronglyAnswered);
  const election = describeNewLeader(spans.get(wronglyAnswered.node ?? '') ?? [], answeredAt);
  const rows = selectLinesAtAnswer(data, anomaly).map((line) =>
    renderExcerptRow({ ...toExcerptRow([line]), time: formatOffset(line.at - answeredAt).padStart(14) }),
  );
  if (election === null && rows.length === 0) return null;
  const heading = rows.length === 0 ? null : 'Logged around the wrong answer:';
  return html`<p class="circumstances">${election && html`<b>${election}</b> `}${heading}</p>
<div class="excerpt entries">${rows}</div>`;
}

const formatOffset = (ns: number): string => `${formatDuration(Math.abs(ns))} ${ns > 0 ? 'after ' : 'before'}`;

/** `spans` are those of the node that answered. Null unless it is known to have become leader near that time. */
export function describeNewLeader(spans: readonly NodeSpan[], answeredAt: number): string | null {
  const position = spans.findLastIndex(({ from }) => from <= answeredAt);
  const current = spans[position];
  const previous = spans[position - 1];
  if (current === undefined) return null;
  const { node, role, from, to } = current;
  const since = (at: number): string => formatDuration(answeredAt - at);
  if (hasElection(current))
    return `${node} became leader between ${since(from)} before its answer and ${formatDuration(to - answeredAt)} after it.`;
  if (role !== 'leader' || previous === undefined) return null;
  if (hasElection(previous) && answeredAt - previous.from <= NEW_LEADER_NS)
    return `${node} became leader at most ${since(previous.from)} before its answer.`;
  const isAnnounced = previous.role !== null && previous.role !== 'leader';
  return isAnnounced && answeredAt - from <= NEW_LEADER_NS
    ? `${node} became leader ${since(from)} before its answer.`
    : null;
}

/** A node that starts as leader and has no terms may be a fixed primary. */
function hasElection({ gap }: NodeSpan): boolean {
  if (gap?.after?.role !== 'leader') return false;
  return gap.before === null ? gap.after.term !== null : gap.before.role !== 'leader';
}
