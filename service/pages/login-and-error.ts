/** The pages for logging in and out, and for errors. */

import { html } from '../../reports/escape.ts';
import type { ProblemBody } from '../problem.ts';
import { type Page, renderActionButton } from './layout.ts';

export function renderLoginPage(wasTokenWrong: boolean, returnPath: unknown): Page {
  const body = html`<h1>Log in</h1>
${wasTokenWrong ? html`<p class="error" role="alert">Wrong token.</p>` : null}
<form class="fields" method="post" action="/login"><input type="hidden" name="to" value="${sanitizeReturnPath(returnPath)}">
<label>Token<input type="password" name="token" required autofocus autocomplete="current-password"></label>
<p><button type="submit" class="primary">Log in</button></p></form>
<p class="note">Enter the token that the service was started with (<code>ORDEAL_TOKEN</code>). Programs send it as <code>Authorization: Bearer …</code></p>`;
  return { title: 'Log in', navigationPath: null, body };
}

/** The redirect target after login. Only local paths are allowed. */
export function sanitizeReturnPath(returnPath: unknown): string {
  return typeof returnPath === 'string' && /^\/(?:[\w?-][\x21-\x7e]*)?$/.test(returnPath) ? returnPath : '/';
}

/** The navigation bar links here, because above a sandboxed report it can't send a form. */
export function renderLogoutPage(): Page {
  const body = html`<h1>Log out</h1><p>You will need the token to log in again in this browser.</p>
${renderActionButton('/logout', 'Log out', null, 'primary')}`;
  return { title: 'Log out', navigationPath: null, body };
}

/** `requestedPath` is the page that could not be shown, to which a login returns. */
export function renderProblemPage({ status, title, detail, code }: ProblemBody, requestedPath: string): Page {
  if (code === 'token-needed') return renderLoginPage(false, requestedPath);
  const body = html`<h1>${title}</h1><p class="error" role="alert">${detail}</p>
<p><a href="/">Back to the overview</a></p><p class="note">${status}, ${code}</p>`;
  return { title, navigationPath: null, body };
}
