import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { escapeMarkdown, escapeScriptJson, escapeText, html, trustMarkup } from '../../reports/escape.ts';
import { escapeInvisible } from '../../runtime/escape-invisible.ts';

describe('text that becomes part of a page', () => {
  test('is never markup, whatever it holds', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        const markup = html`<p title="${text}">${text}</p>`.markup;
        expect(/[<>"']/.test(escapeText(text)) || markup.split('<').length !== 3).toBe(false);
      }),
    );
  });

  test('shows characters that hide or reorder others', () => {
    expect(escapeInvisible('a\u0000b\u202ec\u200bd\ud800')).toBe('a\\u0000b\\u202ec\\u200bd\\ud800');
    expect(escapeInvisible('ordinary, ünïcode, 漢字 and 😀\n')).toBe('ordinary, ünïcode, 漢字 and 😀\n');
  });

  test('is left unescaped only if our own code marks it as trusted', () => {
    expect(html`${trustMarkup('<b>')}${'<b>'}${null}${[1, '&']}`.markup).toBe('<b>&lt;b&gt;1&amp;');
  });

  test('cannot close a script element or open a comment inside one', () => {
    const value = { text: '</script><!--<script>\u2028' };
    expect(escapeScriptJson(value).markup).not.toMatch(/[<\u2028]/);
    expect(JSON.parse(escapeScriptJson(value).markup)).toEqual(value);
  });

  test('cannot form a link, emphasis, cell or HTML in Markdown', () => {
    expect(escapeMarkdown('[x](http://y) *a* _b_ `c` | <d> \n# e')).toBe(
      '\\[x\\](http://y) \\*a\\* \\_b\\_ \\`c\\` \\| &lt;d>  \\# e',
    );
  });
});
