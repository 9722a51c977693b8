/** The shared page layout, and formatting of outcomes, trials, times and links. */

import type { TrialOutcome } from '../../history/trial-records.ts';
import { type Content, html, type Markup } from '../../reports/escape.ts';
import { renderOutcomeBadge } from '../../reports/outcome-badge.ts';
import type { Assets } from '../assets.ts';
import { formatAge } from '../badge.ts';
import type { FailureGroup } from '../failures.ts';

export interface Page {
  readonly title: string;
  /** Path of the navigation entry to highlight. */
  readonly navigationPath: string | null;
  readonly body: Markup;
  /** The HTTP status of a page that reports a mistake. */
  readonly status?: number | undefined;
}

/** Decides which controls a page shows. */
export interface Visitor {
  /** The results folder is read-only, so controls that would change it are hidden. */
  readonly readOnly: boolean;
  readonly isLoggedIn: boolean;
}

const NAVIGATION = [
  { path: '/', name: 'Overview' },
  { path: '/nights', name: 'Nightly runs' },
  { path: '/trials', name: 'Trials' },
  { path: '/failures', name: 'Failures' },
  { path: '/queue', name: 'Queue' },
  { path: '/start', name: 'Start a trial' },
  { path: '/upload', name: 'Check a history' },
] as const;

/** Pages that start jobs. */
const JOB_STARTING_PATHS = ['/start', '/upload'];

/** The navigation bar, followed by `extraLinks`. */
export function renderNavigation(
  currentPath: string | null,
  { readOnly, isLoggedIn }: Visitor,
  icon: Markup | null,
  extraLinks: Markup | null = null,
): Markup {
  const entries = NAVIGATION.filter(({ path }) => !readOnly || !JOB_STARTING_PATHS.includes(path));
  return html`<header class="bar"><nav aria-label="Pages"><a class="home" href="/">${icon}Ordeal</a><ul>${entries.map(
    ({ path, name }) =>
      html`<li>${path === currentPath ? html`<a href="${path}" aria-current="page">${name}</a>` : html`<a href="${path}">${name}</a>`}</li>`,
  )}</ul>${extraLinks}${isLoggedIn ? html`<a class="logout" href="/logout">Log out</a>` : null}</nav></header>`;
}

/** Shown below the navigation bar. Null if there are none. */
export function renderWarnings(warnings: readonly string[]): Markup | null {
  if (warnings.length === 0) return null;
  return html`<aside class="service-warnings" aria-label="Warnings">${warnings.map((text) => html`<p><strong>Warning:</strong> ${text}.</p>`)}</aside>`;
}

/** Renders a whole page. */
export function renderLayout(page: Page, assets: Assets, visitor: Visitor, warnings: Markup | null): string {
  const { readOnly } = visitor;
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${page.title} · Ordeal</title>
<link rel="icon" href="/assets/icon.svg" type="image/svg+xml">
<link rel="stylesheet" href="${assets.style}">
<script src="${assets.script}" defer></script>
</head>
<body class="service${readOnly ? ' read-only' : ''}">
<a class="skip" href="#content">Skip to the content</a>
${renderNavigation(page.navigationPath, visitor, html`<img src="/assets/icon.svg" alt="" width="22" height="22">`)}
${warnings}
<main id="content">
${readOnly ? html`<p class="note">This results folder is read-only: it is shown as it was when the service started.</p>` : null}
${page.body}
</main>
</body>
</html>
`.markup;
}

/** An outcome badge, or the text `otherwise` if there is no outcome yet. */
export function renderOutcome(outcome: TrialOutcome | null, otherwise: string): Markup {
  return outcome === null
    ? html`<span class="outcome none">${otherwise}</span>`
    : html`<span class="tone ${outcome}">${renderOutcomeBadge(outcome)}</span>`;
}

export function renderFailureState(state: FailureGroup['state'] | undefined): Markup | null {
  if (state === undefined) return null;
  return html` <span class="failure-state is-${state.replace(' ', '-')}">${state}</span>`;
}

export function renderTrialLink(id: string): Markup {
  return html`<a href="/trials/${id}">${id}</a>`;
}

export const formatNightlyRunPath = (id: string): string => `/nights/${encodeURIComponent(id)}`;

export function renderNightlyRunLink(id: string): Markup {
  return html`<a class="night" href="${formatNightlyRunPath(id)}">Nightly run of ${id}</a>`;
}

/** Shows a UTC time such as "2026-11-21 04:03". Tooltips and screen readers also get its age. */
export function renderTimestamp(ms: number | null): Markup {
  if (ms === null) return html`–`;
  const iso = new Date(ms).toISOString();
  return html`<time datetime="${iso}" title="${formatAge(Date.now() - ms)}">${iso.slice(0, 10)} ${iso.slice(11, 16)}</time>`;
}

/** Renders an action button in its own form, so that it works without JavaScript. */
export function renderActionButton(path: string, name: string, fields: Content = null, className = ''): Markup {
  return html`<form class="action" method="post" action="${path}">${fields}<button type="submit" class="${className}">${name}</button></form>`;
}

/** A chart that the browser script draws. It finds the canvas by the `data` attribute. */
export function renderChartFigure(caption: string, data: Markup, label: string): Markup {
  const canvas = html`<canvas ${data} role="img" aria-label="${label}"></canvas>`;
  return html`<figure class="chart"><figcaption>${caption}</figcaption><div class="chart-box">${canvas}</div></figure>`;
}
