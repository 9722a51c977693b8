/** The parts that all pages are built from. A part without content renders as nothing. */

import { type Content, html, type Markup, scrolling } from './escape.ts';

/** A section under a heading. */
export function section(title: Content, body: Content, id?: string): Markup | null {
  if (isEmpty(body)) return null;
  return html`<section${attribute('id', id)}><h2>${title}</h2>${body}</section>`;
}

/** Content that stays closed until the reader opens it. */
export function folded(summary: Content, body: Content, style?: string): Markup | null {
  if (isEmpty(body)) return null;
  return html`<details${attribute('class', style)}><summary>${summary}</summary>${body}</details>`;
}

export function paragraph(text: Content, style?: string): Markup | null {
  return isEmpty(text) ? null : html`<p${attribute('class', style)}>${text}</p>`;
}

export function list(items: readonly Content[], style?: string): Markup | null {
  const shown = items.filter((item) => !isEmpty(item)).map((item) => html`<li>${item}</li>`);
  return shown.length === 0 ? null : html`<ul${attribute('class', style)}>${shown}</ul>`;
}

export type Fact = readonly [name: string, value: Content];

/** Named values: one below the other (`rows`), or side by side (`facts`). */
export function facts(all: readonly Fact[], style: 'rows' | 'facts' = 'rows'): Markup | null {
  const shown = all.filter(([, value]) => !isEmpty(value));
  const items = shown.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`);
  return items.length === 0 ? null : html`<dl class="${style}">${items}</dl>`;
}

export interface Column {
  readonly title: string;
  /** `head` is the row header, `number` never wraps, and `bare` shows its title only to screen readers. */
  readonly kind?: 'head' | 'number' | 'bare';
}

/** A table; on a phone each row becomes a few lines, with each cell labelled by its column title. */
export function table(
  label: string,
  columns: readonly (string | Column)[],
  rows: readonly (readonly Content[])[],
): Markup {
  const all = columns.map((column): Column => (typeof column === 'string' ? { title: column } : column));
  const head = all.map(
    ({ title, kind }) =>
      html`<th scope="col">${kind === 'bare' ? html`<span class="offscreen">${title}</span>` : title}</th>`,
  );
  const cell = (content: Content, at: number): Markup => {
    const { title, kind } = all[at] ?? { title: '' };
    if (kind === 'head') return html`<th scope="row">${content}</th>`;
    const told = kind === 'bare' ? null : html` data-title="${title}"`;
    return html`<td class="${kind === 'number' ? 'n' : ''}${content === '–' ? ' nothing' : ''}"${told}>${content}</td>`;
  };
  const body = rows.map((cells) => html`<tr>${cells.map(cell)}</tr>`);
  return scrolling(
    label,
    html`<table class="rows-of-lines"><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table>`,
  );
}

/** A command with a button that copies it. The button needs reports/browser/copy.ts. */
export function command(text: string, name: string): Markup {
  // A line never breaks inside a flag, such as between "--" and "model".
  const parts = text.split(/((?<=\s)--?[\w-]+)/);
  const code = parts.map((part, at) => (at % 2 === 1 ? html`<span class="flag">${part}</span>` : part));
  const button = html`<button type="button" class="copy" data-copy="${text}" aria-label="Copy: ${name}">Copy</button>`;
  return html`<span class="command"><code>${code}</code>${button}</span>`;
}

/** Renders as nothing if there is no value. */
export function attribute(name: string, value: string | undefined): Markup | null {
  return value === undefined ? null : html` ${name}="${value}"`;
}

function isEmpty(content: Content): boolean {
  return Array.isArray(content) ? content.every(isEmpty) : content === null || content === '';
}
