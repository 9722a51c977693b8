/**
 * Renders the commands that a report suggests, such as reproducing or shrinking the trial. The first is shown, and the
 * others are collapsed. A `remedy` comes first: it is the command that tests more.
 */

import { html, type Markup } from '../../escape.ts';
import { renderCollapsed, renderCopyableCommand, renderList, renderParagraph } from '../../parts.ts';
import type { SuggestedCommand, TrialData } from '../trial-data.ts';

const TITLES: { readonly [name in SuggestedCommand['name']]: string } = {
  remedy: 'Test more',
  repro: 'Replay it',
  shrink: 'Make it smaller',
  edit: 'Edit the script',
  check: 'Check the history again',
};

function listCommands({ remedy, repeat: commands, operations }: TrialData): SuggestedCommand[] {
  const useful = commands.filter(({ name }) => name !== 'check' || operations.length > 0);
  return remedy === undefined ? useful : [remedy, ...useful];
}

export function renderNextCommand(data: TrialData): Markup | null {
  const [first] = listCommands(data);
  if (first === undefined) return null;
  return html`${renderList([renderCommandRow(first)], 'repeat')}${renderParagraph(data.repeatNote ?? null, 'where')}`;
}

export function renderOtherCommands(data: TrialData): Markup | null {
  const [first, ...others] = listCommands(data);
  const where = first && data.repeatIn ? `Type the commands in ${data.repeatIn}.` : null;
  return renderCollapsed(others.length === 0 ? 'Where to type it' : 'More commands', [
    renderList(others.map(renderCommandRow), 'repeat'),
    renderParagraph(where, 'where'),
  ]);
}

function renderCommandRow({ name, command: text, expect: expectedResult }: SuggestedCommand): Markup {
  const expected = expectedResult === null ? null : html`<span class="expect">${expectedResult}</span>`;
  return html`<b class="repeat-name">${TITLES[name]}</b>${renderCopyableCommand(text, TITLES[name].toLowerCase())}${expected}`;
}
