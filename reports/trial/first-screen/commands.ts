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
  edit: 'Edit the script',
  check: 'Check the history again',
};

export function renderSuggestedCommands({
  remedy,
  repeat: commands,
  repeatIn: workingFolder,
  repeatNote: note,
  operations,
}: TrialData): Markup | null {
  const useful = commands.filter(({ name }) => name !== 'check' || operations.length > 0);
  const [first, ...others] = [...(remedy === undefined ? [] : [remedy]), ...useful];
  if (first === undefined) return null;
  const instructions = [workingFolder === undefined ? '' : `Type this in ${workingFolder}.`, note ?? '']
    .join(' ')
    .trim();
  return html`<section class="repeat" aria-label="Commands">${renderList([renderCommandRow(first)])}${renderParagraph(instructions, 'where')}
${renderCollapsed(others.map(({ name }) => TITLES[name]).join(' · '), renderList(others.map(renderCommandRow), 'others'))}</section>`;
}

function renderCommandRow({ name, command: text, expect: expectedResult }: SuggestedCommand): Markup {
  const expected = expectedResult === null ? null : html`<span class="expect">${expectedResult}</span>`;
  return html`<b class="repeat-name">${TITLES[name]}</b>${renderCopyableCommand(text, TITLES[name].toLowerCase())}${expected}`;
}
