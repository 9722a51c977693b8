/**
 * Renders the part of an event's bytes that a reader needs. Text stays text, and binary data becomes hex. The proof's
 * values are highlighted, and bytes that a power cut undid are struck out.
 */

import { type ByteRange, isBinary, overlaps, type ValueMatch } from '../../../../diagnosis/io/encodings.ts';
import type { TransferEvent, WriteEvent } from '../../../../history/io-events.ts';
import { html, type Markup } from '../../../escape.ts';
import { escapeBytes } from '../../../log/io-text.ts';

/** Two digits and a space. */
const CHARACTERS_PER_HEX_BYTE = 3;
/** In binary data, a shorter run of printable bytes is probably not text. */
const EMBEDDED_TEXT = /([ -~]{6,})/;
const HTTP_HEAD = /^((?:HTTP\/1\.\d [^\r\n]*|[A-Z]+ \S+ HTTP\/1\.\d))\r\n.*?\r\n\r\n/s;

/** Shows about `width` characters, around the first of the `matches` if there is one. */
export function renderExcerpt(
  event: TransferEvent | WriteEvent,
  matches: readonly ValueMatch[],
  width: number,
): Markup {
  const { bytes, length } = event;
  const isHex = isBinary(bytes) || matches.some((match) => !isPrintable(match));
  const windows = chooseWindows(bytes, matches[0], isHex ? Math.floor(width / CHARACTERS_PER_HEX_BYTE) : width);
  const lost = lostRangesOf(event);
  const renderPiece = (piece: ByteRange): Markup => {
    const match = matches.find((range) => overlaps(range, piece));
    const slice = bytes.slice(piece.from, piece.to);
    const text = isHex ? formatBinary(slice, match) : escapeBytes(slice);
    const marked = match === undefined ? text : html`<mark>${text}</mark>`;
    return html`${lost.some((range) => overlaps(range, piece)) ? html`<del>${marked}</del>` : marked}${isHex ? ' ' : ''}`;
  };
  const parts = windows.map((window, i) => [
    window.from > (windows[i - 1]?.to ?? 0) ? ' … ' : '',
    splitAtEdges(window, [...matches, ...lost]).map(renderPiece),
  ]);
  return html`<code class="${isHex ? 'hex' : 'text'}">${parts}${(windows.at(-1)?.to ?? 0) < length ? ' …' : ''}</code>`;
}

/** The parts of a write that a power cut undid, as positions in its own bytes. */
export function lostRangesOf(event: TransferEvent | WriteEvent): ByteRange[] {
  const ranges = event.kind === 'write' ? (event.lost?.ranges ?? []) : [];
  return ranges.map(([from, to]) => ({ from: from - event.offset, to: to - event.offset }));
}

/** The beginning, which usually names the kind of message, and the surroundings of the match. Skips HTTP's headers. */
function chooseWindows(bytes: string, match: ByteRange | undefined, size: number): ByteRange[] {
  const [httpHead = '', firstLine] = HTTP_HEAD.exec(bytes) ?? [];
  // Cutting a few bytes gains nothing. Headers are shown only if there is plenty of room.
  if (bytes.length <= size * (firstLine === undefined ? 1.25 : 0.5)) return [{ from: 0, to: bytes.length }];
  const head = Math.floor(firstLine === undefined ? size / 4 : Math.min(firstLine.length, size / 2));
  const rest = size - head;
  const body = Math.max(head, httpHead.length);
  const isInHeaders = match !== undefined && match.to > head && match.from < body;
  const centred = Math.min((match?.from ?? 0) - Math.floor(rest / 2), bytes.length - rest);
  const from = Math.max(isInHeaders ? head : body, centred);
  const to = Math.min(bytes.length, from + rest);
  if (from === head) return [{ from: 0, to }];
  return [
    { from: 0, to: head },
    { from, to },
  ];
}

function splitAtEdges(window: ByteRange, ranges: readonly ByteRange[]): ByteRange[] {
  const edges = ranges.flatMap(({ from, to }) => [from, to]).filter((edge) => edge > window.from && edge < window.to);
  const starts = [...new Set([window.from, ...edges])].sort((a, b) => a - b);
  return starts.map((from, i) => ({ from, to: starts[i + 1] ?? window.to }));
}

const isPrintable = ({ encoding }: ValueMatch): boolean => ['text', 'base64', 'hex'].includes(encoding);

/** Hex, with embedded text in quotes. */
function formatBinary(bytes: string, match: ValueMatch | undefined): string {
  const quote = (text: string): string => `“${escapeBytes(text)}”`;
  if (match !== undefined) return isPrintable(match) ? quote(bytes) : formatHex(bytes);
  // Splitting with a capture group puts the text at the odd indexes.
  const parts = bytes.split(EMBEDDED_TEXT).map((part, i) => (i % 2 === 1 ? quote(part) : formatHex(part)));
  return parts.join(' ').trim();
}

const formatHex = (bytes: string): string =>
  [...bytes].map((byte) => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ');
