/**
 * Renders the commands that a report suggests, such as reproducing or shrinking the trial. The first is shown, and the
 * others are collapsed. A `remedy` comes first: it is the command that makes a vacuous trial test something.
 */

import { html, type Markup } from '../../escape.ts';
import { renderCollapsed, renderCopyableCommand, renderList, renderParagraph } from '../../parts.ts';
import type { SuggestedCommand, TrialData } from '../trial-data.ts';

const TITLES: { readonly [name in SuggestedCommand['name']]: string } = {
  remedy: 'Test more',
  repro: 'Run it again',
  shrink: 'Make it smaller',
  check: 'Check the history again',
};

export function renderSuggestedCommands({
  remedy,
  repeat,
  repeatIn,
  repeatNote,
  operations,
}: TrialData): Markup | null {
  const useful = repeat.filter(({ name }) => name !== 'check' || operations.length > 0);
  const [first, ...others] = [...(remedy === undefined ? [] : [remedy]), ...useful];
  if (first === undefined) return null;
  const instructions = [repeatIn === undefined ? '' : `Type this in ${repeatIn}.`, repeatNote ?? ''].join(' ').trim();
  return html`<section class="repeat" aria-label="Commands">${renderList([renderCommandRow(first)])}${renderParagraph(instructions, 'where')}
${renderCollapsed(others.map(({ name }) => TITLES[name]).join(' · '), renderList(others.map(renderCommandRow), 'others'))}</section>`;
}

function renderCommandRow({ name, command: text, expect }: SuggestedCommand): Markup {
  const expected = expect === null ? null : html`<span class="expect">${expect}</span>`;
  return html`<b class="repeat-name">${TITLES[name]}</b>${renderCopyableCommand(text, TITLES[name].toLowerCase())}${expected}`;
}
