/** The form above a list, and the query that it sends. */

import { z } from 'zod';
import { type Content, html, type Markup } from '../../reports/escape.ts';
import { invalidRequest } from '../problem.ts';

export type Given = ReadonlyMap<string, string>;

/** Returns the parsed fields, and their texts. A form sends empty fields too, which are dropped. Throws Problem 400. */
export function parseQuery<Shape extends z.ZodRawShape>(fields: Shape, query: object) {
  const filled = Object.entries(query).filter(([, value]) => value !== '');
  const parsed = z.strictObject(fields).safeParse(Object.fromEntries(filled));
  if (!parsed.success) throw invalidRequest('query', parsed.error);
  return { values: parsed.data, given: new Map(filled.map(([name, value]) => [name, String(value)])) };
}

export function filterForm(path: string, given: Given, fields: Content): Markup {
  const clear = given.size > 0 ? html`<a href="${path}">clear</a>` : null;
  return html`<form class="filters" method="get" action="${path}">${fields}<button type="submit">Filter</button>${clear}</form>`;
}

export function choiceFilter(given: Given, name: string, choices: readonly string[], label = name): Markup {
  const chosen = given.get(name);
  const all = chosen === undefined || choices.includes(chosen) ? choices : [chosen, ...choices];
  const options = all.map((choice) => html`<option${choice === chosen ? html` selected` : null}>${choice}</option>`);
  return html`<label>${label}<select name="${name}"><option value="">any</option>${options}</select></label>`;
}

export function typedFilter(given: Given, name: string, type: 'search' | 'date', label = name): Markup {
  return html`<label>${label}<input type="${type}" name="${name}" value="${given.get(name) ?? ''}"></label>`;
}
