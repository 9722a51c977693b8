/** The commands of a report: the one to type next, and the others. */

import { html, type Markup } from '../../escape.ts';
import { command, folded, list, paragraph } from '../../parts.ts';
import type { RepeatCommand, TrialData } from '../trial-data.ts';

const TITLES: { readonly [name in RepeatCommand['name']]: string } = {
  remedy: 'Test more',
  repro: 'Run it again',
  shrink: 'Make it smaller',
  check: 'Check the history again',
};

export function commands({ remedy, repeat, repeatIn, repeatNote, operations }: TrialData): Markup | null {
  const useful = repeat.filter(({ name }) => name !== 'check' || operations.length > 0);
  const [first, ...others] = [...(remedy === undefined ? [] : [remedy]), ...useful];
  if (first === undefined) return null;
  const where = [repeatIn === undefined ? '' : `Type this in ${repeatIn}.`, repeatNote ?? ''].join(' ').trim();
  return html`<section class="repeat" aria-label="Commands">${list([row(first)])}${paragraph(where, 'where')}
${folded(others.map(({ name }) => TITLES[name]).join(' · '), list(others.map(row), 'others'))}</section>`;
}

function row({ name, command: text, expect }: RepeatCommand): Markup {
  const expected = expect === null ? null : html`<span class="expect">${expect}</span>`;
  return html`<b class="repeat-name">${TITLES[name]}</b>${command(text, TITLES[name].toLowerCase())}${expected}`;
}
