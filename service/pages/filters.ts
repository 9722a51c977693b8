/** Renders the filter form above a list page, and parses the query string that it sends. */

import { z } from 'zod';
import { type Content, html, type Markup } from '../../reports/escape.ts';
import { createValidationProblem } from '../problem.ts';

/** The text of each non-empty query parameter, with which the form is filled in again. */
export type QueryTexts = ReadonlyMap<string, string>;

/** Returns the parsed fields, and their texts. A form sends empty fields too, which are dropped. Throws Problem 400. */
export function parseQuery<Shape extends z.ZodRawShape>(fields: Shape, query: object) {
  const nonEmpty = Object.entries(query).filter(([, value]) => value !== '');
  const parsed = z.strictObject(fields).safeParse(Object.fromEntries(nonEmpty));
  if (!parsed.success) throw createValidationProblem('query', parsed.error);
  return { values: parsed.data, texts: new Map(nonEmpty.map(([name, value]) => [name, String(value)])) };
}

export function renderFilterForm(path: string, texts: QueryTexts, fields: Content): Markup {
  const clearLink = texts.size > 0 ? html`<a href="${path}">clear</a>` : null;
  return html`<form class="filters" method="get" action="${path}">${fields}<button type="submit">Filter</button>${clearLink}</form>`;
}

export function renderSelectFilter(texts: QueryTexts, name: string, choices: readonly string[], label = name): Markup {
  const selected = texts.get(name);
  const all = selected === undefined || choices.includes(selected) ? choices : [selected, ...choices];
  const options = all.map((choice) => html`<option${choice === selected ? html` selected` : null}>${choice}</option>`);
  return html`<label>${label}<select name="${name}"><option value="">any</option>${options}</select></label>`;
}

export function renderInputFilter(texts: QueryTexts, name: string, type: 'search' | 'date', label = name): Markup {
  return html`<label>${label}<input type="${type}" name="${name}" value="${texts.get(name) ?? ''}"></label>`;
}
