/** Renders the filter form above a list page, and parses the query string that it sends. */

import { z } from 'zod';
import { type Content, html, type Markup } from '../../reports/escape.ts';
import { truncate } from '../../runtime/text.ts';
import { type Mistake, renderFieldName, renderMistakes } from './mistakes.ts';

export interface Filters {
  /** The text of each filter that is set, with which the form is filled in again. */
  readonly texts: ReadonlyMap<string, string>;
  readonly mistakes: readonly Mistake[];
}

/**
 * Ignores empty fields, which a form sends too, and unknown ones, which links in mail often have. An invalid field is a
 * mistake, and does not filter.
 */
export function parseFilters<Shape extends Record<string, z.ZodOptional>>(fields: Shape, query: object) {
  const texts = new Map<string, string>();
  const valid: Record<string, string> = {};
  const mistakes: Mistake[] = [];
  for (const [field, value] of Object.entries(query)) {
    const text = String(value).trim();
    if (text === '' || !Object.hasOwn(fields, field)) continue;
    texts.set(field, text);
    if (fields[field]?.safeParse(text).success) valid[field] = text;
    else
      mistakes.push({ field, message: `“${truncate(text, 60)}” is not a valid value of “${field}”, and was ignored.` });
  }
  return { values: z.object(fields).parse(valid), texts, mistakes, status: mistakes.length > 0 ? 400 : undefined };
}

/** `kept` has the parameters that are no filters, but must survive a change of them. */
export function renderFilterForm(
  path: string,
  filters: Filters,
  fields: Content,
  kept = new URLSearchParams(),
): Markup {
  const clearLink = filters.texts.size > 0 ? html`<a href="${formatUrl(path, kept)}">clear</a>` : null;
  return html`${renderMistakes(filters.mistakes)}<form class="filters" method="get" action="${path}">${renderHiddenFields(kept)}${fields}<button type="submit">Filter</button>${clearLink}</form>`;
}

export function formatUrl(path: string, parameters: Iterable<[string, string]>): string {
  const query = new URLSearchParams([...parameters]);
  return query.size === 0 ? path : `${path}?${query}`;
}

export const renderHiddenFields = (fields: Iterable<[string, string]>): Markup[] =>
  Array.from(fields, ([name, value]) => html`<input type="hidden" name="${name}" value="${value}">`);

export function renderSelectFilter(
  { texts, mistakes }: Filters,
  name: string,
  choices: readonly string[],
  label = name,
): Markup {
  const selected = texts.get(name);
  const all = [...new Set(selected === undefined ? choices : [...choices, selected])];
  const options = all.map((choice) => html`<option${choice === selected ? html` selected` : null}>${choice}</option>`);
  return html`<label>${label}<select ${renderFieldName(name, mistakes)}><option value="">any</option>${options}</select></label>`;
}

export function renderInputFilter(
  { texts, mistakes }: Filters,
  name: string,
  type: 'search' | 'date',
  label = name,
): Markup {
  return html`<label>${label}<input type="${type}" ${renderFieldName(name, mistakes)} value="${texts.get(name) ?? ''}"></label>`;
}
