/**
 * The HTML building blocks of all pages. Text is escaped, `style` is a CSS class, and a block without content renders
 * as nothing.
 */

import { type Content, html, type Markup, renderScrollBox } from './escape.ts';

/** A section under a heading. */
export function renderSection(title: Content, body: Content, id?: string): Markup | null {
  if (isEmpty(body)) return null;
  return html`<section${renderAttribute('id', id)}><h2>${title}</h2>${body}</section>`;
}

/** A section that shows only its heading until the reader opens it, or follows a link to `id`. */
export function renderFoldedSection(title: Content, body: Content, id: string): Markup | null {
  return isEmpty(body) ? null : renderCollapsed(html`<h2>${title}</h2>`, html`<div id="${id}">${body}</div>`, 'fold');
}

/** Content that stays closed until the reader opens it. */
export function renderCollapsed(summary: Content, body: Content, style?: string): Markup | null {
  if (isEmpty(body)) return null;
  return html`<details${renderAttribute('class', style)}><summary>${summary}</summary>${body}</details>`;
}

export function renderParagraph(text: Content, style?: string): Markup | null {
  return isEmpty(text) ? null : html`<p${renderAttribute('class', style)}>${text}</p>`;
}

export function renderList(items: readonly Content[], style?: string): Markup | null {
  const shown = items.filter((item) => !isEmpty(item)).map((item) => html`<li>${item}</li>`);
  return shown.length === 0 ? null : html`<ul${renderAttribute('class', style)}>${shown}</ul>`;
}

export type Fact = readonly [name: string, value: Content];

/** Named values: one below the other (`rows`), or side by side (`facts`). */
export function renderFacts(entries: readonly Fact[], style: 'rows' | 'facts' = 'rows'): Markup | null {
  const shown = entries.filter(([, value]) => !isEmpty(value));
  const items = shown.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`);
  return items.length === 0 ? null : html`<dl class="${style}">${items}</dl>`;
}

export interface TableColumn {
  readonly title: string;
  /** `head` is the row header, `number` never wraps, and `bare` shows its title only to screen readers. */
  readonly kind?: 'head' | 'number' | 'bare';
}

/** A table; on a phone each row becomes a few lines, with each cell labelled by its column title. */
export function renderTable(
  label: string,
  columns: readonly (string | TableColumn)[],
  rows: readonly (readonly Content[])[],
): Markup {
  const fullColumns = columns.map((column): TableColumn => (typeof column === 'string' ? { title: column } : column));
  const head = fullColumns.map(
    ({ title, kind }) =>
      html`<th scope="col">${kind === 'bare' ? html`<span class="offscreen">${title}</span>` : title}</th>`,
  );
  const cell = (content: Content, index: number): Markup => {
    const { title, kind } = fullColumns[index] ?? { title: '' };
    if (kind === 'head') return html`<th scope="row">${content}</th>`;
    const titleAttribute = kind === 'bare' ? null : html` data-title="${title}"`;
    return html`<td class="${kind === 'number' ? 'n' : ''}${content === '–' ? ' nothing' : ''}"${titleAttribute}>${content}</td>`;
  };
  const body = rows.map((cells) => html`<tr>${cells.map(cell)}</tr>`);
  return renderScrollBox(
    label,
    html`<table class="rows-of-lines"><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table>`,
  );
}

/** A command with a button that copies it. The button needs reports/browser/copy.ts. */
export function renderCopyableCommand(text: string, name: string): Markup {
  // A line must not break inside a flag, such as between "--" and "model". Splitting with a capture group puts the
  // flags at the odd indexes.
  const parts = text.split(/((?<=\s)--?[\w-]+)/);
  const code = parts.map((part, index) => (index % 2 === 1 ? html`<span class="flag">${part}</span>` : part));
  const button = html`<button type="button" class="copy" data-copy="${text}" aria-label="Copy: ${name}">Copy</button>`;
  return html`<span class="command"><code>${code}</code>${button}</span>`;
}

/** Two forms of one picture. The style sheet shows the one that fits the screen. */
export const renderResponsive = (wide: Markup | null, narrow: Markup | null): Markup | null =>
  wide && html`<div class="wide-only">${wide}</div><div class="narrow-only">${narrow}</div>`;

/** Renders as nothing if there is no value. */
export function renderAttribute(name: string, value: string | undefined): Markup | null {
  return value === undefined ? null : html` ${name}="${value}"`;
}

function isEmpty(content: Content): boolean {
  return Array.isArray(content) ? content.every(isEmpty) : content === null || content === '';
}
