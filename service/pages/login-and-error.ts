/** The login and error pages. */

import { html } from '../../reports/escape.ts';
import type { ProblemBody } from '../problem.ts';
import type { Page } from './layout.ts';

export function renderLoginPage(wasTokenWrong: boolean, returnPath: string): Page {
  const body = html`<h1>Log in</h1>
${wasTokenWrong ? html`<p class="error" role="alert">Wrong token.</p>` : null}
<form class="fields" method="post" action="/login"><input type="hidden" name="to" value="${returnPath}">
<label>Token<input type="password" name="token" required autocomplete="current-password" maxlength="500"></label>
<p><button type="submit" class="primary">Log in</button></p></form>
<p class="note">Enter the token that the service was started with (<code>ORDEAL_TOKEN</code>). Programs send it as <code>Authorization: Bearer …</code></p>`;
  return { title: 'Log in', navigationPath: null, body };
}

/** `requestedPath` is the page that could not be shown, to which a login returns. */
export function renderProblemPage({ status, title, detail, code }: ProblemBody, requestedPath: string): Page {
  const next =
    code === 'token-needed'
      ? html`<a href="/login?to=${encodeURIComponent(requestedPath)}">Log in</a>`
      : html`<a href="/">Back to the overview</a>`;
  const body = html`<h1>${title}</h1><p class="error" role="alert">${detail}</p><p>${next}</p><p class="note">${status}, ${code}</p>`;
  return { title, navigationPath: null, body };
}
