/** Renders the stack of an I/O event. */

import type { CallFrame } from '../../../../history/io-events.ts';
import { truncate } from '../../../../runtime/text.ts';
import { html, type Markup } from '../../../escape.ts';
import { formatFrame, selectOwnFrames } from '../../../log/io-text.ts';
import { renderParagraph } from '../../../parts.ts';

const OWN_FRAMES_MAX = 10;

export function renderOwnFrames(stack: readonly CallFrame[]): Markup | null {
  const own = selectOwnFrames(stack);
  const frames = own.slice(0, OWN_FRAMES_MAX).map((frame, i) => {
    // The function's name without its package and receiver. A closure keeps the name of the function around it.
    const name = frame.function.replace(/^(.*\/)?[^.]*\.(\(.*?\)\.)?/, '');
    return html`${i === 0 ? '' : ' ← '}<span>${truncate(name, 40)} <b>${formatFrame(frame)}</b></span>`;
  });
  return renderParagraph([frames, own.length > OWN_FRAMES_MAX ? ' ← …' : ''], 'frames');
}

export function renderStack(stack: readonly CallFrame[]): Markup | null {
  const lines = stack.map((frame) => `${frame.function}  ${frame.file}:${frame.line}`);
  return lines.length === 0 ? null : html`<pre>${lines.join('\n')}</pre>`;
}
