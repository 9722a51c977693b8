/** Renders the stacks of I/O events and of crashes, with the lines of source that were stored with them. */

import type { EventFocus } from '../../../../diagnosis/io/event-focus.ts';
import { isFailedOrLost } from '../../../../diagnosis/io/event-index.ts';
import { selectOwnFrames } from '../../../../diagnosis/io/own-frames.ts';
import { type CallFrame, CLIENT_NODE, type IoEvent, type IoRecord } from '../../../../history/io-events.ts';
import { escapeToOneLine } from '../../../../runtime/escape-invisible.ts';
import { truncate } from '../../../../runtime/text.ts';
import { type Content, html, type Markup } from '../../../escape.ts';
import { formatPlace, formatStacks, shortenFunction } from '../../../log/stack-text.ts';
import { renderCollapsed, renderParagraph } from '../../../parts.ts';
import { formatTime } from '../../../times.ts';

type Stack = readonly CallFrame[];

const OWN_FRAMES_MAX = 10;
const FUNCTION_NAME_MAX = 48;
/** The first frame is often a small wrapper, so a row quotes its caller too. */
const QUOTED_IN_ROW_MAX = 2;

/** For an event's row. The thread that sends an answer often only passes on what its waker has decided. */
export function renderOwnFrames(focus: EventFocus, event: IoEvent, quotesSource = isQuoted(focus, event)): Content {
  const { stack = [], wakerStack = [] } = event;
  const isAnswer = event.kind === 'send' && event.peer === CLIENT_NODE;
  const waker = isAnswer ? renderChain(wakerStack, 'woken by another thread in ') : null;
  const quoted = quotesSource ? renderSources(waker === null ? stack : wakerStack) : [];
  return [renderChain(stack), waker, quoted.slice(0, QUOTED_IN_ROW_MAX)];
}

/** Two rows of the diagram quote source: the wrong answer, and the first write of the value that did not last. */
function isQuoted({ changes, wrong }: EventFocus, event: IoEvent): boolean {
  return (
    event === changes.flatMap(({ carriers }) => [...carriers.keys()]).find(isFailedOrLost) || event === wrong?.answer
  );
}

/** For an event's details. */
export function renderStacks(event: Pick<IoEvent, 'stack' | 'wakerStack'>): Content {
  const { stack = [], wakerStack = [] } = event;
  if (stack.length === 0) return null;
  return [html`<pre>${formatStacks(event).join('\n')}</pre>`, renderSources(stack), renderSources(wakerStack)];
}

export function renderCrashStacks({ nativeStacks }: IoRecord): Content {
  return (nativeStacks?.crashes ?? []).map(({ node, at, signal, exitCode, stack }, index) => {
    const end = signal === undefined ? `exited with code ${exitCode}` : `died of ${signal}`;
    const title = `At ${formatTime(at)}, a process of ${node} ${end}`;
    if (index > 0) return renderCollapsed(title, renderStacks({ stack }));
    return [renderChain(stack, `${title} in `), renderSources(stack)];
  });
}

function renderFrame(frame: CallFrame): Markup {
  const name = truncate(shortenFunction(frame), FUNCTION_NAME_MAX);
  const place = formatPlace(frame).split('/').at(-1) ?? '';
  return frame.line === 0 ? html`<span><b>${name}</b></span>` : html`<span>${name} <b>${place}</b></span>`;
}

function renderChain(stack: Stack, lead = ''): Markup | null {
  const named = selectOwnFrames(stack).filter((frame) => frame.function !== '' || frame.line > 0);
  // A closure often has the line of the function around it.
  const own = named.filter(
    ({ file, line }, i) => line === 0 || line !== named[i + 1]?.line || file !== named[i + 1]?.file,
  );
  if (own.length === 0) return null;
  const frames = own.slice(0, OWN_FRAMES_MAX).map((frame, index) => [index === 0 ? lead : ' ← ', renderFrame(frame)]);
  return renderParagraph([frames, own.length > OWN_FRAMES_MAX ? ' ← …' : ''], 'frames');
}

function renderSources(stack: Stack): Markup[] {
  return stack.flatMap((frame) => {
    if (frame.source === undefined) return [];
    const { firstLine, lines } = frame.source;
    const texts = lines.map((line) => escapeToOneLine(line.replaceAll('\t', '    ')));
    const indent = Math.min(...texts.map((text) => text.search(/\S/)).filter((column) => column >= 0));
    const width = String(firstLine + lines.length - 1).length;
    const rows = texts.map((text, index) => {
      const row = `${String(firstLine + index).padStart(width)}  ${text.slice(indent)}\n`;
      return firstLine + index === frame.line ? html`<span class="current">${row}</span>` : row;
    });
    return html`<div class="source-lines" tabindex="0">${renderFrame(frame)}<code>${rows}</code></div>`;
  });
}
