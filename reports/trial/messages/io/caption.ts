/**
 * Renders the text of an I/O event's row: what happened, the bytes, and the program's own frames. The event's number
 * opens the rest: the command that stops a replay there, more bytes, and the whole stack.
 */

import type { ValueMatch } from '../../../../diagnosis/io/encodings.ts';
import { type EventFocus, findObstruction } from '../../../../diagnosis/io/event-focus.ts';
import { isReadOnlyOperation } from '../../../../history/declarations/questions.ts';
import {
  CLIENT_NODE,
  describeChannel,
  type IoEvent,
  isTruncated,
  type SyncEvent,
  type TransferEvent,
  type WriteEvent,
} from '../../../../history/io-events.ts';
import { formatCount, pluralize, truncate } from '../../../../runtime/text.ts';
import { type Content, html, type Markup } from '../../../escape.ts';
import { renderCopyableCommand, renderParagraph } from '../../../parts.ts';
import { formatDuration } from '../../../times.ts';
import { describeRequest, formatOperationLabel, truncateMiddle } from '../../../wording.ts';
import type { TrialData } from '../../trial-data.ts';
import { lostRangesOf, renderExcerpt } from './excerpt.ts';
import { renderOwnFrames, renderStacks } from './frames.ts';

const SHORT_EXCERPT_WIDTH = 160;
const LONG_EXCERPT_WIDTH = 1000;
const FILE_NAME_MAX = 40;

/** With its own `headline`, a row shows the bytes only if they carry a value of the proof. */
export function renderEventCaption(
  data: TrialData,
  focus: EventFocus,
  event: IoEvent,
  { headline, quotesSource }: { headline?: Content; quotesSource?: boolean } = {},
): Markup {
  const matches = focus.calls
    .filter(({ operation }) => !isReadOnlyOperation(operation))
    .flatMap(({ carriers }) => carriers.get(event) ?? []);
  const receive = focus.receives.get(event);
  // A client's own events and stacks say nothing about the store.
  const serverEvents = [event, ...(receive ? [receive] : [])].filter(({ node }) => node !== CLIENT_NODE);
  const [main = event] = serverEvents;
  const details = [
    serverEvents.map((own) => [renderDebugCommand(data, own), renderStacks(own)]),
    'bytes' in event
      ? renderParagraph([`${describePayload(event)}: `, renderExcerpt(event, matches, LONG_EXCERPT_WIDTH)])
      : null,
  ];
  const lines = [
    renderParagraph(headline ?? renderHeadline(focus, event), 'headline'),
    'bytes' in event && (headline === undefined || matches.length > 0)
      ? renderParagraph([renderExcerpt(event, matches, SHORT_EXCERPT_WIDTH), renderEncoding(matches)], 'bytes')
      : null,
    event.node === CLIENT_NODE ? null : renderOwnFrames(focus, event, quotesSource),
  ];
  return html`${lines}<details><summary title="debug this event">#${main.number}</summary>${details}</details>`;
}

function renderHeadline(focus: EventFocus, event: IoEvent): Content {
  switch (event.kind) {
    case 'kill':
      return html`<b>${event.node} ${event.isPowerCut ? 'loses power' : 'is killed'}</b>`;
    case 'write':
    case 'sync':
      return renderFileHeadline(event);
    case 'send':
    case 'receive': {
      const obstruction = findObstruction(focus, event);
      const delay =
        obstruction === null ? `${event.peer} was not seen reading this` : `${obstruction} by the partition`;
      const note = obstruction === null && focus.receives.has(event) ? null : html` <em>${delay}</em>`;
      return html`${event.node} → ${event.peer}${renderCallLabel(focus, event)}${note}`;
    }
    default:
      return html`${event.node} <b>${event.kind}s</b> ${event.file}`;
  }
}

/** Names the call whose request or answer this is: "probably" if its request shows neither its value nor its key. */
function renderCallLabel({ calls }: EventFocus, send: TransferEvent): Markup | null {
  const call = calls.find(({ request, answer }) => send === request || send === answer);
  if (call?.request === undefined) return null;
  const { operation, request, carriers } = call;
  const label =
    send === request
      ? html`asks: <b>${describeRequest(operation)}</b>`
      : html`answers: <b>${formatOperationLabel(operation)}${operation.outcome === 'ok' && call.values.length > 0 ? ' ✓' : ''}</b>`;
  return html` ${carriers.has(request) ? '' : 'probably '}${label}`;
}

const SPECIAL_FILES = new Map([
  ['.', 'its data folder'],
  ['*', 'all files'],
  ['(deleted)', 'a deleted file'],
]);

function renderFileHeadline(event: WriteEvent | SyncEvent): Markup {
  const { node, kind, end, file } = event;
  const target = SPECIAL_FILES.get(file) ?? truncateMiddle(file, FILE_NAME_MAX);
  const problem = describeFileProblem(event);
  const note = problem === null ? null : html` <strong class="grave">${problem}</strong>`;
  return html`${node} <b>${end === null ? `begins to ${kind}` : `${kind}s`}</b> ${target}${note}`;
}

function describeFileProblem(event: WriteEvent | SyncEvent): string | null {
  if (event.end === null) return `This ${event.kind} never finished.`;
  if (event.end.error !== undefined) return `It failed with ${event.end.error}.`;
  if (event.kind === 'sync' || event.lost === undefined) return null;
  const count = lostRangesOf(event).reduce((sum, { from, to }) => sum + to - from, 0);
  const share = count < event.length ? `${formatCount(count)} of its ${pluralize(event.length, 'byte')}` : 'this write';
  return `The power cut ${formatDuration(Math.max(0, event.lost.at - event.at))} later undid ${share}.`;
}

function renderEncoding([match]: readonly ValueMatch[]): Markup | null {
  if (match === undefined || match.encoding === 'text') return null;
  return html` <small>(${truncate(String(match.value))}, ${match.encoding})</small>`;
}

function describePayload(event: TransferEvent | WriteEvent): string {
  const place = event.kind === 'write' ? event.file : describeChannel(event);
  const kept = isTruncated(event) ? `, of which the record kept ${formatCount(event.bytes.length)}` : '';
  return `${pluralize(event.length, 'byte')} at offset ${formatCount(event.offset)} of ${place}${kept}`;
}

/** A reader without `logCommand` has no stored trial to replay. */
function renderDebugCommand({ repeat, logCommand }: TrialData, { number, node, kind }: IoEvent): Content {
  const repro = logCommand === undefined ? undefined : repeat.find(({ name }) => name === 'repro');
  if (repro === undefined) return renderParagraph(`The ${kind} on ${node} is event ${number}.`);
  const title = `Stop a replay at the ${kind} on ${node}`;
  return [renderParagraph(`${title}:`), renderCopyableCommand(`${repro.command} --debug ${number}`, title)];
}
