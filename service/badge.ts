/** Renders an SVG badge for a README. It shows a system's latest outcome (its standing) and how old that is. */

import type { TrialOutcome } from '../history/trial-records.ts';
import { escapeText } from '../reports/escape.ts';
import type { Standing } from './standing.ts';

const COLOURS: { readonly [outcome in TrialOutcome | 'none']: string } = {
  pass: '#1e6b3c',
  violation: '#b3261e',
  unknown: '#6a4a9a',
  vacuous: '#7a5600',
  broken: '#8c3a00',
  none: '#59626f',
};
/** Approximate width of an 11 px sans-serif letter. */
const LETTER_PX = 6.6;

/** Renders the SVG. `now` is in milliseconds since 1970. */
export function renderBadge(standing: Standing, now: number): string {
  const label = 'ordeal';
  const age = standing.at === null ? '' : ` · ${formatAge(now - standing.at)}`;
  const text = `${standing.outcome ?? 'no result'}${age}`;
  const labelWidth = Math.round(label.length * LETTER_PX + 12);
  const textWidth = Math.round(text.length * LETTER_PX + 12);
  const { what: runKind, name: runId } = standing;
  const title = escapeText(`${label}: ${text}${runId === null ? '' : ` (${runKind} ${runId})`}`);
  const colour = COLOURS[standing.outcome ?? 'none'];
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${labelWidth + textWidth}" height="20" role="img" aria-label="${title}"><title>${title}</title>
<rect width="${labelWidth + textWidth}" height="20" rx="4" fill="#3a4350"/>
<path d="M${labelWidth} 0h${textWidth - 4}a4 4 0 0 1 4 4v12a4 4 0 0 1-4 4h-${textWidth - 4}z" fill="${colour}"/>
<g fill="#fff" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11" text-anchor="middle">
<text x="${labelWidth / 2}" y="14">${label}</text><text x="${labelWidth + textWidth / 2}" y="14">${escapeText(text)}</text></g></svg>`;
}

/** Formats an age, e.g. "just now", "5 min ago" or "12 d ago". */
export function formatAge(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 1) return 'just now';
  if (minutes < 120) return `${minutes} min ago`;
  if (minutes < 48 * 60) return `${Math.floor(minutes / 60)} h ago`;
  return `${Math.floor(minutes / (24 * 60))} d ago`;
}
