/**
 * The only place where text becomes markup. All text from a history, a node or a spec is untrusted: `html` escapes
 * everything that is not already `Markup`. Characters that hide or reorder text (controls, bidirectional marks, lone
 * surrogates) become visible escapes before they reach a page, a picture or a terminal.
 */

import { escapeInvisible } from '../runtime/escape-invisible.ts';

/**
 * Text that needs no more escaping. Only this file creates it; use `trustMarkup` for markup that our own code wrote.
 */
export interface Markup {
  readonly markup: string;
}

export type Content = Markup | string | number | null | readonly Content[];

/** Text for an element or a quoted attribute. */
export function escapeText(text: string): string {
  return escapeInvisible(text)
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/>/g, '&gt;')
    .replace(/"/g, '&quot;')
    .replace(/'/g, '&#39;');
}

/** Marks text that our own code wrote (a style sheet, a bundle, a picture) as markup. Never for recorded text. */
export function trustMarkup(markup: string): Markup {
  return { markup };
}

function render(content: Content): string {
  if (content === null) return '';
  if (typeof content === 'string') return escapeText(content);
  if (typeof content === 'number') return String(content);
  if (Array.isArray(content)) return content.map(render).join('');
  return (content as Markup).markup;
}

/** A template tag that escapes interpolated values. `null` renders as nothing, and a list is concatenated. */
export function html(strings: TemplateStringsArray, ...values: readonly Content[]): Markup {
  let out = strings[0] ?? '';
  for (let i = 0; i < values.length; i++) out += render(values[i] ?? null) + (strings[i + 1] ?? '');
  return { markup: out };
}

/** JSON that is safe inside a script element: it has no `<`, so neither `</script>` nor `<!--` can appear. */
export function escapeScriptJson(value: unknown): Markup {
  return {
    markup: JSON.stringify(value)
      .replace(/</g, '\\u003c')
      .replace(/\u2028/g, '\\u2028')
      .replace(/\u2029/g, '\\u2029'),
  };
}

/** Escapes text so that Markdown cannot parse it as emphasis, a link, a table cell or HTML. */
export function escapeMarkdown(text: string): string {
  return escapeInvisible(text)
    .replace(/\n/g, ' ')
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/[\\`*_[\]|~#]/g, '\\$&');
}

/** Wraps wide content in a scrolling box that works with a keyboard and a screen reader. */
export function renderScrollBox(name: string, content: Markup): Markup {
  return html`<div class="scroll" tabindex="0" role="region" aria-label="${name}">${content}</div>`;
}
